import { useState } from "react";
import { call, checkItems } from "../data/api";
import type { Acl } from "../data/messages";
import { Source, useSource } from "../data/source";
import { Badge, bind, Card, ChangeButton, Check, Empty, Field, Loaded } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { Column, Table, useFilter } from "../parts/table";
import { View } from "../parts/view";
import { visible } from "../text/bytes";
import { command } from "../text/command";
import { capitalized, counted, enumWords } from "../text/format";
import { ItemErrors, WithoutLoginsNotice } from "./users_view";

const acls = new Source(() => call<{ acls: Acl[] }>("DescribeAcls"), () => 10_000);

const CLUSTER = "RESOURCE_TYPE_CLUSTER";
/** The operations that have a meaning for each type of resource. */
const OPERATIONS: Record<string, string[]> = {
  RESOURCE_TYPE_TOPIC: ["READ", "WRITE", "DESCRIBE", "CREATE", "DELETE", "ALTER", "DESCRIBE_CONFIGS", "ALTER_CONFIGS", "ALL"],
  RESOURCE_TYPE_GROUP: ["READ", "DESCRIBE", "DELETE", "ALL"],
  RESOURCE_TYPE_TRANSACTIONAL_ID: ["WRITE", "DESCRIBE", "ALL"],
  [CLUSTER]: ["DESCRIBE", "CREATE", "ALTER", "DESCRIBE_CONFIGS", "ALTER_CONFIGS", "ALL"],
};

const typeWords = (type: string) => enumWords(type, "RESOURCE_TYPE_");
const operationWords = (operation: string) => enumWords(operation, "ACL_OPERATION_");

function resourceText({ resourceType, name, prefixed }: Acl) {
  if (resourceType === CLUSTER) return "The cluster";
  if (prefixed) return `Every ${typeWords(resourceType)} that starts with ${visible(name)}`;
  return name === "*" ? `Every ${typeWords(resourceType)}` : `${capitalized(typeWords(resourceType))} ${visible(name)}`;
}

function aclCommand(verb: string, acl: Acl, operations: string[]) {
  const hyphenated = (words: string) => words.replace(/ /g, "-");
  const resource = acl.resourceType === CLUSTER ? { cluster: true } : { [hyphenated(typeWords(acl.resourceType)) + (acl.prefixed ? "-prefix" : "")]: acl.name || "NAME" };
  const operation = operations.map(operationWords).map(hyphenated).join();
  return command(`acl ${verb}`, [], { principal: acl.principal, ...resource, operation, deny: acl.deny, host: acl.host !== "*" && acl.host });
}

function AddDialog({ close }: { close: () => void }) {
  const [user, setUser] = useState("");
  const [resourceType, setResourceType] = useState("RESOURCE_TYPE_TOPIC");
  const [name, setName] = useState("");
  const [prefixed, setPrefixed] = useState(false);
  const [chosen, setChosen] = useState<string[]>([]);
  const [effect, setEffect] = useState("Allow");
  const [host, setHost] = useState("");
  const isCluster = resourceType === CLUSTER;
  const operations = OPERATIONS[resourceType].filter((operation) => chosen.includes(operation)).map((operation) => `ACL_OPERATION_${operation}`);
  const acl: Acl = { principal: `User:${user.replace(/^User:/, "")}`, resourceType, name: isCluster ? "kafka-cluster" : name, prefixed: prefixed && !isCluster, operation: "", deny: effect === "Deny", host: host || "*" };
  async function submit() {
    checkItems((await call<ItemErrors>("CreateAcls", { acls: operations.map((operation) => ({ ...acl, operation })) })).errors);
    return `Added ${counted(operations.length, "ACL")}.`;
  }
  const toggle = (operation: string) => (checked: boolean) => setChosen(checked ? [...chosen, operation] : chosen.filter((each) => each !== operation));
  return (
    <Dialog title="Add ACLs" action="Add" isWide isDisabled={operations.length === 0} close={close} submit={submit} command={aclCommand("add", acl, operations)}>
      <div className="fields">
        <Field label="User" hint="* stands for all users."><input className="form-control" required {...bind(user, setUser)} /></Field>
        <Field label="Effect" hint="A denial wins over all that allow."><select className="form-select" {...bind(effect, setEffect)}><option>Allow</option><option>Deny</option></select></Field>
        <Field label="From the IP address" hint="Empty: from all addresses."><input className="form-control" {...bind(host, setHost)} /></Field>
      </div>
      <div className="fields">
        <Field label="Resource">
          <select className="form-select" {...bind(resourceType, setResourceType)}>
            {Object.keys(OPERATIONS).map((type) => <option key={type} value={type}>{capitalized(typeWords(type))}</option>)}
          </select>
        </Field>
        {!isCluster && <Field label="Name" hint="* stands for all names."><input className="form-control" required {...bind(name, setName)} /></Field>}
      </div>
      {!isCluster && <Check checked={prefixed} set={setPrefixed}>Apply to all names that start like this</Check>}
      <fieldset className="checks">
        <legend>Operations</legend>
        {OPERATIONS[resourceType].map((operation) => <Check key={operation} checked={chosen.includes(operation)} set={toggle(operation)}>{capitalized(operationWords(operation))}</Check>)}
      </fieldset>
    </Dialog>
  );
}

function RemoveDialog({ acl, close }: { acl: Acl; close: () => void }) {
  async function submit() {
    const { prefixed, ...filter } = acl;
    await call("DeleteAcls", { filters: [{ ...filter, pattern: prefixed ? "PREFIXED" : "LITERAL" }] });
    return "Removed the ACL.";
  }
  return (
    <Dialog title="Remove this ACL" action="Remove ACL" isDangerous close={close} submit={submit} command={aclCommand("remove", acl, [acl.operation])}>
      <p>{resourceText(acl)}: the ACL {acl.deny ? "denies" : "allows"} <strong>{visible(acl.principal)}</strong> the operation <strong>{operationWords(acl.operation)}</strong>.</p>
    </Dialog>
  );
}

const columns: Column<Acl>[] = [
  { title: "Principal", order: (acl) => acl.principal, cell: (acl) => <span className="name">{visible(acl.principal)}</span> },
  { title: "Effect", order: (acl) => Number(acl.deny), cell: (acl) => <Badge tone={acl.deny ? "bad" : "good"}>{acl.deny ? "Deny" : "Allow"}</Badge> },
  { title: "Operation", order: (acl) => acl.operation, cell: (acl) => capitalized(operationWords(acl.operation)) },
  { title: "Resource", order: resourceText, cell: (acl) => <span className="wraps">{resourceText(acl)}</span> },
  { title: "From", cell: (acl) => (acl.host === "*" ? <span className="muted">Any address</span> : acl.host), isMinor: true },
  { title: "", isNumber: true, cell: (acl) => <ChangeButton look="btn-plain btn-sm" dialog={(close) => <RemoveDialog acl={acl} close={close} />}>Remove</ChangeButton> },
];

export function AclsView() {
  const [filter, matches] = useFilter("Filter by user or resource");
  const reading = useSource(acls);
  const add = reading.data && <ChangeButton look="btn-primary" icon="plus" dialog={(close) => <AddDialog close={close} />}>Add ACLs</ChangeButton>;
  return (
    <View title="ACLs" actions={add} command={command("acl list")}>
      <WithoutLoginsNotice />
      <Card actions={reading.data && filter}>
        <Loaded reading={reading}>
          {(data) => {
            const rows = data.acls.filter((acl) => [acl.principal, resourceText(acl)].some(matches));
            if (data.acls.length === 0) return <Empty icon="acls" title="No ACLs yet">A user may do only what an ACL allows.</Empty>;
            return rows.length > 0 ? <Table rows={rows} columns={columns} keyOf={(acl) => JSON.stringify(acl)} /> : <Empty icon="search" title="No ACL matches the filter" />;
          }}
        </Loaded>
      </Card>
    </View>
  );
}

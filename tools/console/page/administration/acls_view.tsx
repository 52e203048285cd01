import { call } from "../data/api";
import type { Acl } from "../data/messages";
import { Source, useSource } from "../data/source";
import { Badge, Card, ChangeButton, Empty, Loaded } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { useParameter } from "../parts/router";
import { Column, Table, useFilter } from "../parts/table";
import { View } from "../parts/view";
import { visible } from "../text/bytes";
import { command } from "../text/command";
import { capitalized } from "../text/format";
import { aclCommand, operationWords, resourceText } from "./acl_text";
import { AddAclsDialog } from "./add_acls_dialog";
import { WithoutLoginsNotice } from "./users_view";

const acls = new Source(
  () => call<{ acls: Acl[] }>("DescribeAcls"),
  () => 10_000,
);

function RemoveDialog({ acl, close }: { acl: Acl; close: () => void }) {
  async function submit() {
    const { prefixed, ...filter } = acl;
    await call("DeleteAcls", { filters: [{ ...filter, pattern: prefixed ? "PREFIXED" : "LITERAL" }] });
    return "The ACL was removed.";
  }
  return (
    <Dialog
      title="Remove this ACL"
      action="Remove ACL"
      isDangerous
      close={close}
      submit={submit}
      command={aclCommand("delete", acl, [acl.operation])}
    >
      <p>
        {resourceText(acl)}: the ACL {acl.deny ? "denies" : "allows"} <strong>{visible(acl.principal)}</strong> the
        operation <strong>{operationWords(acl.operation)}</strong>.
      </p>
    </Dialog>
  );
}

const columns: Column<Acl>[] = [
  {
    title: "Principal",
    order: (acl) => acl.principal,
    cell: (acl) => <span className="name">{visible(acl.principal)}</span>,
  },
  {
    title: "Effect",
    order: (acl) => Number(acl.deny),
    cell: (acl) => <Badge tone={acl.deny ? "bad" : "good"}>{acl.deny ? "Deny" : "Allow"}</Badge>,
  },
  { title: "Operation", order: (acl) => acl.operation, cell: (acl) => capitalized(operationWords(acl.operation)) },
  { title: "Resource", order: resourceText, cell: (acl) => <span className="wraps">{resourceText(acl)}</span> },
  {
    title: "From",
    cell: (acl) => (acl.host === "*" ? <span className="muted">Any address</span> : acl.host),
    isMinor: true,
  },
  {
    title: "",
    isNumber: true,
    cell: (acl) => (
      <ChangeButton look="btn-plain btn-sm" dialog={(close) => <RemoveDialog acl={acl} close={close} />}>
        Remove
      </ChangeButton>
    ),
  },
];

export function AclsView() {
  const [filter, matches] = useFilter("Filter by user or resource");
  const shownUser = useParameter("filter")[0].match(/^User:(.*)/)?.[1] ?? "";
  const reading = useSource(acls);
  const add = reading.data && (
    <ChangeButton
      look="btn-primary"
      icon="plus"
      dialog={(close) => <AddAclsDialog firstUser={shownUser} close={close} />}
    >
      Add ACLs
    </ChangeButton>
  );
  return (
    <View title="ACLs" actions={add} command={command("acl list")}>
      <WithoutLoginsNotice />
      <Card actions={!!reading.data?.acls.length && filter}>
        <Loaded reading={reading}>
          {(data) => {
            const rows = data.acls.filter((acl) => [acl.principal, resourceText(acl)].some(matches));
            if (data.acls.length === 0)
              return (
                <Empty icon="acls" title="No ACLs yet">
                  A user may do only what an ACL allows.
                </Empty>
              );
            return rows.length > 0 ? (
              <Table isStacked rows={rows} columns={columns} keyOf={(acl) => JSON.stringify(acl)} />
            ) : (
              <Empty icon="search" title="No ACL matches the filter" />
            );
          }}
        </Loaded>
      </Card>
    </View>
  );
}

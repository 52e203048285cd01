import { useState } from "react";
import { call } from "../data/api";
import type { User } from "../data/messages";
import { bind, Field } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { visible } from "../text/bytes";
import { command } from "../text/command";

/** Gives one role to a user, or takes one away. */
export function RolesDialog({ user, close }: { user: User; close: () => void }) {
  const [removed, setRemoved] = useState("");
  const [added, setAdded] = useState("");
  const remove = removed !== "";
  const role = removed || added.trim().replace(/^Role:/, "");
  async function submit() {
    await call("AlterRoles", { changes: [{ user: user.name, role, remove }] });
    return `The user ${user.name} ${remove ? "no longer has" : "has"} the role ${role}.`;
  }
  return (
    <Dialog
      title={`Change the roles of ${visible(user.name)}`}
      action={remove ? "Remove role" : "Add role"}
      close={close}
      submit={submit}
      command={command(remove ? "user remove-role" : "user add-role", [user.name, role || "ROLE"])}
    >
      <Field label="Change">
        <select className="form-select" {...bind(removed, setRemoved)}>
          <option value="">Add a role</option>
          {user.roles.map((each) => (
            <option key={each} value={each}>
              Remove {visible(each)}
            </option>
          ))}
        </select>
      </Field>
      {!remove && (
        <Field label="Role" hint="The user gets the ACLs of Role:NAME.">
          <input className="form-control" required {...bind(added, setAdded)} />
        </Field>
      )}
    </Dialog>
  );
}

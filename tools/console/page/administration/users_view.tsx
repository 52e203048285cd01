import { useContext, useState } from "react";
import { ApiError, call, checkItems } from "../data/api";
import type { ItemError, User } from "../data/messages";
import { Source, useSource } from "../data/source";
import { bind, Card, ChangeButton, Empty, Field, Loaded, Notice, SessionContext } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { Link, withQuery } from "../parts/router";
import { Column, Table, useFilter } from "../parts/table";
import { View } from "../parts/view";
import { visible } from "../text/bytes";
import { command } from "../text/command";
import { RolesDialog } from "./roles_dialog";
import { UserQuotas } from "./user_quotas";

export type ItemErrors = { errors: ItemError[] };
const listUsers = () => call<{ users: User[] }>("DescribeUsers");
const users = new Source(listUsers, () => 10_000);

export function WithoutLoginsNotice() {
  if (useContext(SessionContext).hasLogins) return null;
  return (
    <Notice tone="accent" title="This console reaches the cluster without TLS and without a login.">
      Users and ACLs take effect only in a secured cluster. To try one, run:{" "}
      <code className="inline">conclave cluster start --secure --dir secured</code>
    </Notice>
  );
}

/** Adds a user, or changes the password of `user`. */
function PasswordDialog({ user, close }: { user?: string; close: () => void }) {
  const [name, setName] = useState(user ?? "");
  const [password, setPassword] = useState("");
  const [repeated, setRepeated] = useState("");
  const isTaken = user === undefined && !!users.reading.data?.users.some((each) => each.name === name);
  async function submit() {
    // The same request adds a user and changes a password, and the list may be old.
    const exists = (await listUsers()).users.some((each) => each.name === name);
    if (exists && !user) throw new ApiError("DUPLICATE_RESOURCE", "this user exists already; nothing was changed");
    if (!exists && user)
      throw new ApiError("RESOURCE_NOT_FOUND", "this user has been removed meanwhile; nothing was changed");
    checkItems((await call<ItemErrors>("SetPassword", { user: name, password })).errors);
    return user
      ? `The password of ${name} was changed.`
      : `The user ${name} was added. It has no permissions until you add ACLs.`;
  }
  return (
    <Dialog
      title={user ? `Change the password of ${visible(user)}` : "Add a user"}
      action={user ? "Change password" : "Add"}
      isDisabled={isTaken || password !== repeated}
      close={close}
      submit={submit}
      command={command(user ? "user passwd" : "user create", [name || "NAME"])}
    >
      {user ? (
        <p>This ends the open logins of the user.</p>
      ) : (
        <Field label="Name" hint={isTaken && "This user exists already."}>
          <input className="form-control" required {...bind(name, setName)} />
        </Field>
      )}
      <Field label="Password">
        <input
          type="password"
          className="form-control"
          required
          {...bind(password, setPassword)}
          autoComplete="new-password"
        />
      </Field>
      <Field label="Repeat the password" hint={!password.startsWith(repeated) && "The two passwords differ."}>
        <input
          type="password"
          className="form-control"
          required
          {...bind(repeated, setRepeated)}
          autoComplete="new-password"
        />
      </Field>
    </Dialog>
  );
}

function RemoveDialog({ user, close }: { user: string; close: () => void }) {
  const isSelf = useContext(SessionContext).user === user;
  async function submit() {
    checkItems((await call<ItemErrors>("AlterUsers", { changes: [{ name: user, removeAll: true }] })).errors);
    return `The user ${user} was removed.`;
  }
  return (
    <Dialog
      title={`Remove the user ${visible(user)}`}
      action="Remove user"
      isDangerous
      close={close}
      submit={submit}
      command={command("user delete", [user])}
    >
      <Notice tone="warning" title={isSelf && "This is your own user."}>
        This removes the password and the roles, and ends the open logins of the user. Its ACLs stay.
      </Notice>
    </Dialog>
  );
}

const columns: Column<User>[] = [
  { title: "User", order: (user) => user.name, cell: (user) => <span className="name">{visible(user.name)}</span> },
  {
    title: "Mechanisms",
    isMinor: true,
    cell: (user) =>
      user.credentials.map(({ mechanism }) => (
        <span key={mechanism} className="chip">
          {mechanism.replace("_MECHANISM", "").replace(/_/g, "-")}
        </span>
      )),
  },
  {
    title: "Roles",
    cell: (user) => (
      <>
        {user.roles.map((role) => (
          <Link key={role} className="chip" href={withQuery("/acls", { filter: `Role:${role}` })}>
            {visible(role)}
          </Link>
        ))}
        <ChangeButton
          look="btn-plain btn-sm"
          label={`Change the roles of ${user.name}`}
          dialog={(close) => <RolesDialog user={user} close={close} />}
        >
          Change
        </ChangeButton>
      </>
    ),
  },
  { title: "Quota", cell: (user) => <UserQuotas user={user.name} /> },
  {
    title: "Permissions",
    cell: (user) => <Link href={withQuery("/acls", { filter: `User:${user.name}` })}>Show ACLs</Link>,
  },
  {
    title: "",
    isNumber: true,
    cell: ({ name }) => (
      <span className="actions">
        <ChangeButton
          look="btn-plain btn-sm"
          label={`Change the password of ${name}`}
          dialog={(close) => <PasswordDialog user={name} close={close} />}
        >
          Change password
        </ChangeButton>
        <ChangeButton
          look="btn-plain btn-sm"
          label={`Remove ${name}`}
          dialog={(close) => <RemoveDialog user={name} close={close} />}
        >
          Remove
        </ChangeButton>
      </span>
    ),
  },
];

export function UsersView() {
  const [filter, matches] = useFilter("Filter users");
  const reading = useSource(users);
  const add = reading.data && (
    <ChangeButton look="btn-primary" icon="plus" dialog={(close) => <PasswordDialog close={close} />}>
      Add user
    </ChangeButton>
  );
  return (
    <View title="Users" actions={add} command={command("user list")}>
      <WithoutLoginsNotice />
      <Card actions={!!reading.data?.users.length && filter}>
        <Loaded reading={reading}>
          {(data) => {
            const rows = data.users.filter((user) => matches(user.name));
            if (data.users.length === 0)
              return (
                <Empty icon="users" title="No users yet">
                  This list has the users with a password, but not those with a certificate or a token.
                </Empty>
              );
            return rows.length > 0 ? (
              <Table isStacked rows={rows} columns={columns} keyOf={(user) => user.name} />
            ) : (
              <Empty icon="search" title="No user matches the filter" />
            );
          }}
        </Loaded>
      </Card>
    </View>
  );
}

import { ReactNode, useContext, useEffect } from "react";
import { visible } from "../text/bytes";
import { Badge, CommandLine, Icon, SessionContext } from "./basics";
import { Link } from "./router";

interface ViewProps {
  title: string;
  /** The list to which the view belongs. */
  parent?: { title: string; url: string };
  badge?: ReactNode;
  actions?: ReactNode;
  command: string;
  children: ReactNode;
}

/** The heading of a view, the command that does the same, and the contents. */
export function View({ title, parent, badge, actions, command, children }: ViewProps) {
  useEffect(() => void (document.title = `${title} · Conclave`), [title]);
  return (
    <>
      <header className="view-header">
        <div className="view-title">
          {parent && (
            <Link href={parent.url} className="parent">
              {parent.title}
            </Link>
          )}
          <h1>{visible(title)}</h1>
          {badge}
        </div>
        <div className="actions">
          {useContext(SessionContext).isReadOnly ? (
            <Badge tone="neutral">
              <Icon name="lock" /> Read-only console
            </Badge>
          ) : (
            actions
          )}
        </div>
      </header>
      <CommandLine text={command} />
      {children}
    </>
  );
}

import { ReactNode, useContext, useEffect, useMemo, useRef, useState } from "react";
import { logOut } from "../data/api";
import { placement } from "../data/cluster";
import { useSource } from "../data/source";
import { Icon, Notice, SessionContext } from "../parts/basics";
import { CHANGE_DONE } from "../parts/dialog";
import { Link, useUrl } from "../parts/router";
import { setTheme, useTheme } from "../parts/theme";
import { visible } from "../text/bytes";
import { problemsOf } from "../topics/topic_health";
import { LiveIndicator, StalenessNotice } from "./staleness";

const SECTION_NAMES = "Overview Topics Groups Queues Clients Transactions Balancer Bucket Links Settings Users ACLs";
const SECTIONS = SECTION_NAMES.split(" ");

function Navigation() {
  // Every view also notices through this source that the cluster does not answer.
  const { data } = useSource(placement);
  const problems = useMemo(() => problemsOf(data?.topics.flatMap((topic) => topic.partitions) ?? [], []), [data]);
  const hasTrouble = problems.offline > 0 || problems.underReplicated > (data?.moves.length ?? 0);
  const present = useUrl().pathname.split("/")[1] || "overview";
  return (
    <nav aria-label="Sections">
      {SECTIONS.map((title) => {
        const name = title.toLowerCase();
        return (
          <Link
            key={name}
            href={name === "overview" ? "/" : `/${name}`}
            aria-current={name === present ? "page" : undefined}
          >
            <Icon name={name} />
            {title}
            {name === "overview" && hasTrouble && (
              <span
                className={`trouble tone-${problems.offline > 0 ? "bad" : "warning"}`}
                title="Some partitions have a problem."
              >
                <Icon name="warning" />
              </span>
            )}
          </Link>
        );
      })}
    </nav>
  );
}

function Account() {
  const session = useContext(SessionContext);
  const otherTheme = useTheme() === "dark" ? "light" : "dark";
  return (
    <div className="account">
      <button
        type="button"
        className="btn btn-quiet"
        aria-label={`Use the ${otherTheme} theme`}
        onClick={() => setTheme(otherTheme)}
      >
        <Icon name={otherTheme} />
        <span className="minor">{otherTheme === "dark" ? "Dark theme" : "Light theme"}</span>
      </button>
      {session.hasLogins && (
        <button type="button" className="btn btn-quiet" aria-label={`Log out ${session.user}`} onClick={logOut}>
          <Icon name="logout" />
          <span className="minor">Log out {visible(session.user)}</span>
        </button>
      )}
      <small className="minor" title={`--bootstrap ${session.bootstrap}`}>
        Cluster at {session.bootstrap.split(",")[0]}
        <br />
        Version {session.version}
      </small>
    </div>
  );
}

/** Shows the message of the last change for some seconds. */
function ChangeMessage() {
  const [message, setMessage] = useState<{ text: string }>();
  useEffect(() => {
    const show = (event: Event) => setMessage({ text: (event as CustomEvent<string>).detail });
    const timer = setTimeout(() => setMessage(undefined), 8000);
    window.addEventListener(CHANGE_DONE, show);
    return () => {
      clearTimeout(timer);
      window.removeEventListener(CHANGE_DONE, show);
    };
  }, [message]);
  return (
    <div className="change-message" aria-live="polite">
      {message && <Notice tone="good" title={visible(message.text)} />}
    </div>
  );
}

/** The key "/" goes to the search field of the view. */
function focusSearch(event: KeyboardEvent) {
  const search = document.querySelector<HTMLElement>("[data-search]");
  if (event.key !== "/" || !search || (event.target as Element).closest("input, textarea, select, dialog")) return;
  event.preventDefault();
  search.focus();
}

/** Everything around a view. */
export function Frame({ children }: { children: ReactNode }) {
  const main = useRef<HTMLElement>(null);
  const { pathname } = useUrl();
  const firstPath = useRef(pathname);
  useEffect(() => {
    // After a link, the keyboard continues in the new view.
    if (pathname !== firstPath.current && !main.current!.contains(document.activeElement))
      main.current!.focus({ preventScroll: true });
    firstPath.current = pathname;
  }, [pathname]);
  useEffect(() => {
    window.addEventListener("keydown", focusSearch);
    return () => window.removeEventListener("keydown", focusSearch);
  }, []);
  return (
    <div className="frame">
      <button
        type="button"
        className="skip btn btn-primary visually-hidden-focusable"
        onClick={() => main.current!.focus()}
      >
        Skip to the contents
      </button>
      <aside>
        <div className="brand">
          <img src="/icon.svg" alt="" />
          Conclave
          <LiveIndicator />
        </div>
        <Navigation />
        <Account />
      </aside>
      <main ref={main} tabIndex={-1}>
        <StalenessNotice />
        {children}
      </main>
      <ChangeMessage />
    </div>
  );
}

// Small parts that all views use.
import { createContext, ReactNode, useContext, useEffect, useState } from "react";
import type { ApiError } from "../data/api";
import type { SessionState } from "../data/messages";
import type { Reading } from "../data/source";
import { visibleText } from "../text/bytes";
import { sentence } from "../text/format";

export type Tone = "good" | "warning" | "bad" | "accent" | "neutral";
type Children = { children?: ReactNode };

export const SessionContext = createContext<SessionState>(undefined!);

/** icons.css lists the names. */
export const Icon = ({ name }: { name: string }) => <span className={`icon icon-${name}`} aria-hidden="true" />;

export const Badge = ({ tone, children }: { tone: Tone } & Children) => (
  <span className={`pill tone-${tone}`}>{children}</span>
);

export function Notice({ tone, title, children }: { tone: Tone; title?: ReactNode } & Children) {
  const icon = { good: "check", warning: "warning", bad: "error", accent: "info", neutral: "lock" }[tone];
  return (
    <div className={`notice tone-${tone}`} role={tone === "bad" ? "alert" : "status"}>
      <Icon name={icon} />
      <div>
        {title && <strong>{title}</strong>}
        {children && <div className="notice-text">{children}</div>}
      </div>
    </div>
  );
}

/** Shows a message of the cluster as a sentence, and the commands in it as code. */
export const ClusterText = ({ text }: { text: string }) => (
  <>
    {visibleText(sentence(text))
      .split(/'(conclave [^']+)'/)
      .map((part, index) =>
        index % 2 === 0 ? (
          part
        ) : (
          <code key={index} className="inline">
            {part}
          </code>
        ),
      )}
  </>
);

export function ErrorNotice({ error }: { error: ApiError }) {
  const text = <ClusterText text={error.message} />;
  return error.isDenial ? (
    <Notice tone="neutral" title="You lack a permission">
      {text}
    </Notice>
  ) : (
    <Notice tone="bad">{text}</Notice>
  );
}

export const Empty = ({ icon, title, children }: { icon: string; title: string } & Children) => (
  <div className="empty">
    <Icon name={icon} />
    <strong>{title}</strong>
    {children}
  </div>
);

export const Loading = () => (
  <div className="empty loading" role="status">
    <span className="spinner-border spinner-border-sm" /> Loading…
  </div>
);

/** Shows the data, or the reason why there is none. The frame reports data that is old. */
export function Loaded<Data>({ reading, children }: { reading: Reading<Data>; children: (data: Data) => ReactNode }) {
  if (reading.data !== undefined) return <>{children(reading.data)}</>;
  return reading.error ? <ErrorNotice error={reading.error} /> : <Loading />;
}

export const Card = ({ title, actions, children }: { title?: ReactNode; actions?: ReactNode } & Children) => (
  <section className="panel">
    {(title || actions) && (
      <header>
        {title && <h2>{title}</h2>}
        {actions}
      </header>
    )}
    {children}
  </section>
);

export const Figures = ({ figures }: { figures: [string, ReactNode][] }) => (
  <dl className="figures">
    {figures.map(([label, value]) => (
      <div key={label}>
        <dt>{label}</dt>
        <dd>{value}</dd>
      </div>
    ))}
  </dl>
);

export function Meter({ share, label, tone = "accent" }: { share: number; label: string; tone?: Tone }) {
  const percent = Math.round(100 * Math.min(1, share || 0));
  return (
    <div className={`progress tone-${tone}`} role="progressbar" aria-label={label} aria-valuenow={percent}>
      <div className="progress-bar" style={{ width: `${percent}%` }} />
    </div>
  );
}

export function CopyButton({ text, label }: { text: string; label: string }) {
  const [outcome, setOutcome] = useState("");
  useEffect(() => {
    const timer = setTimeout(() => setOutcome(""), 1500);
    return () => clearTimeout(timer);
  }, [outcome]);
  const copy = () =>
    navigator.clipboard.writeText(text).then(
      () => setOutcome("check"),
      () => setOutcome("error"),
    );
  return (
    <button type="button" className="btn btn-quiet btn-sm" aria-label={label} title={label} onClick={copy}>
      <Icon name={outcome || "copy"} />
    </button>
  );
}

export const CommandLine = ({ text, title = "The command that does the same" }: { text: string; title?: string }) => (
  <div className="command" title={title}>
    <Icon name="terminal" />
    <code tabIndex={0}>{text}</code>
    <CopyButton text={text} label="Copy the command" />
  </div>
);

/** A button that opens a dialog for a change. A read-only console does not have it. */
export function ChangeButton(
  props: { look?: string; icon?: string; label?: string; dialog: (close: () => void) => ReactNode } & Children,
) {
  const [isOpen, setOpen] = useState(false);
  if (useContext(SessionContext).isReadOnly) return null;
  return (
    <>
      <button
        type="button"
        className={`btn ${props.look ?? "btn-plain"}`}
        aria-label={props.label}
        onClick={() => setOpen(true)}
      >
        {props.icon && <Icon name={props.icon} />}
        {props.children}
      </button>
      {isOpen && props.dialog(() => setOpen(false))}
    </>
  );
}

export const Field = ({ label, hint, children }: { label: string; hint?: ReactNode } & Children) => (
  <label className="field">
    <span>{label}</span>
    {children}
    {hint && <small>{hint}</small>}
  </label>
);

/** Returns the properties that tie an input or a select to a state. */
export const bind = (value: string, set: (value: string) => void) => ({
  value,
  onChange: (event: { target: { value: string } }) => set(event.target.value),
  autoComplete: "off",
  spellCheck: false,
});

export const Check = ({ checked, set, children }: { checked: boolean; set: (checked: boolean) => void } & Children) => (
  <label className="check">
    <input
      type="checkbox"
      className="form-check-input"
      checked={checked}
      onChange={(event) => set(event.target.checked)}
    />
    <span>{children}</span>
  </label>
);

/** Returns the present time, and renders the component again every second. */
export function useNow() {
  const [, setTick] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setTick((tick) => tick + 1), 1000);
    return () => clearInterval(timer);
  }, []);
  return Date.now();
}

import { FormEvent, ReactNode, useId, useLayoutEffect, useRef, useState } from "react";
import { createPortal } from "react-dom";
import { ApiError, NO_CONSOLE, toApiError } from "../data/api";
import { Source } from "../data/source";
import { CommandLine, ErrorNotice, Notice } from "./basics";

/** The window gets this event after a change. Its `detail` is the message for the user. */
export const CHANGE_DONE = "conclave-change-done";

interface DialogProps {
  title: string;
  /** The text of the button that makes the change. */
  action: string;
  isDangerous?: boolean;
  isDisabled?: boolean;
  isWide?: boolean;
  /** The change has been made. The dialog shows only its children and a button that closes it. */
  isDone?: boolean;
  command: string;
  /** A heading for the command, if the dialog also shows other commands. */
  commandTitle?: string;
  /** Makes the change, and returns the message for the user. Without a message, the dialog stays open. */
  submit: () => Promise<string | undefined>;
  close: () => void;
  children: ReactNode;
}

/** A modal form for one change. It stays open and keeps its input if the change fails. */
export function Dialog(props: DialogProps) {
  const element = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState<ApiError>();
  useLayoutEffect(() => {
    const dialog = element.current!;
    dialog.showModal();
    return () => dialog.close();
  }, []);

  async function submit(event: FormEvent) {
    event.preventDefault();
    event.stopPropagation();
    if (isBusy || props.isDisabled || props.isDone) return;
    setBusy(true);
    setError(undefined);
    try {
      const message = await props.submit();
      if (message) window.dispatchEvent(new CustomEvent(CHANGE_DONE, { detail: message }));
      if (message) props.close();
    } catch (thrown) {
      setError(toApiError(thrown));
    }
    setBusy(false);
    Source.refreshAll();
  }

  function onClose() {
    // The user must see the outcome of a running change, so the dialog returns after Escape.
    if (element.current?.isConnected) isBusy ? element.current.showModal() : props.close();
  }

  return createPortal(
    <dialog ref={element} className={props.isWide ? "wide" : ""} aria-labelledby={titleId} onClose={onClose}>
      <form onSubmit={submit}>
        <h2 id={titleId}>{props.title}</h2>
        {props.children}
        {error && <ErrorNotice error={error} />}
        {error?.code === NO_CONSOLE && (
          <Notice tone="warning">The change may have been made. Check that before you try again.</Notice>
        )}
        {props.commandTitle && <h3>{props.commandTitle}</h3>}
        {!props.isDone && <CommandLine text={props.command} />}
        <footer>
          <button type="button" className="btn btn-plain" disabled={isBusy} onClick={props.close}>
            {props.isDone ? "Close" : "Cancel"}
          </button>
          {!props.isDone && (
            <button
              className={`btn ${props.isDangerous ? "btn-danger" : "btn-primary"}`}
              disabled={isBusy || props.isDisabled}
            >
              {isBusy && <span className="spinner-border spinner-border-sm" />}
              {props.action}
            </button>
          )}
        </footer>
      </form>
    </dialog>,
    document.body,
  );
}

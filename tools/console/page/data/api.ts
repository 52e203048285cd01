// Calls the API of `conclave console`.
import type { ItemError, SessionState } from "./messages";

const PROOF_KEY = "conclave-proof";
const LOGIN_METHODS = ["LogIn", "FinishSignOn"];
/** The console itself gives up earlier, so this limit is only for a console that hangs. */
const TIMEOUT_MS = 45_000;
export const NO_CONSOLE = "NO_CONSOLE";
/** The window gets this event when the console no longer accepts the session. */
export const SESSION_ENDED = "conclave-session-ended";

/** An error with a code of errors.proto, or NO_CONSOLE. */
export class ApiError extends Error {
  constructor(
    readonly code: string,
    message: string,
    /** A value of Error.Cause in errors.proto. */
    readonly causeCode?: string,
  ) {
    super(message);
  }

  /** The user lacks a permission. */
  get isDenial() {
    return this.code.endsWith("AUTHORIZATION_FAILED");
  }

  /** The thing that the request names does not exist. */
  get isMissing() {
    return this.code.endsWith("NOT_FOUND") || this.code.startsWith("UNKNOWN_TOPIC") || this.code === "INVALID_TOPIC";
  }
}

export const toApiError = (error: unknown) =>
  error instanceof ApiError
    ? error
    : new ApiError("PAGE_ERROR", error instanceof Error ? error.message : String(error));

export const hasFailed = (error?: ItemError): error is ItemError => error !== undefined && error.code !== "NONE";

/** Throws the first error among the results of a request. */
export function checkItems(errors: (ItemError | undefined)[]) {
  const error = errors.find(hasFailed);
  if (error) throw new ApiError(error.code, error.message);
}

/** Calls a method, and throws an ApiError if it fails. `signal` cancels the call. */
export async function call<Response>(method: string, request: object = {}, signal?: AbortSignal): Promise<Response> {
  const controller = new AbortController();
  const abort = () => controller.abort();
  const timer = setTimeout(abort, TIMEOUT_MS);
  if (signal?.aborted) abort();
  signal?.addEventListener("abort", abort);
  try {
    const response = await fetch(`/api/${method}`, {
      method: "POST",
      headers: { "Content-Type": "application/json", "Conclave-Proof": localStorage.getItem(PROOF_KEY) ?? "" },
      body: JSON.stringify(request),
      signal: controller.signal,
    });
    if (response.status === 413) throw new ApiError("MESSAGE_TOO_LARGE", "the request is too large for the console");
    const body = await response.json();
    if (response.ok) return body;
    if (response.status === 401 && !LOGIN_METHODS.includes(method)) window.dispatchEvent(new Event(SESSION_ENDED));
    throw new ApiError(body.code, body.message, body.cause);
  } catch (error) {
    if (error instanceof ApiError) throw error;
    throw new ApiError(
      NO_CONSOLE,
      "the console does not answer; check that 'conclave console' runs and can be reached",
    );
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
  }
}

export async function logIn(login: object, method = "LogIn") {
  const session = await call<SessionState>(method, login);
  localStorage.setItem(PROOF_KEY, session.proof);
  return session;
}

export async function logOut() {
  try {
    await call("LogOut");
  } finally {
    // Without the proof, this browser cannot use the session even if the console did not answer.
    localStorage.removeItem(PROOF_KEY);
    location.assign("/");
  }
}

export const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

// Logs in through the OIDC provider. Only this tab can read its sessionStorage, which binds the login to it.
import { call, logIn } from "./api";

const ATTEMPT_KEY = "conclave-sign-on-attempt";
const VIEW_KEY = "conclave-sign-on-view";

export const isBackFromProvider = () => location.pathname === "/oidc/callback";

export async function beginSignOn() {
  const { url, attempt } = await call<{ url: string; attempt: string }>("BeginSignOn");
  sessionStorage.setItem(ATTEMPT_KEY, attempt);
  sessionStorage.setItem(VIEW_KEY, location.href);
  location.assign(url);
}

function take(key: string) {
  const value = sessionStorage.getItem(key);
  sessionStorage.removeItem(key);
  return value;
}

export async function finishSignOn() {
  const query = new URLSearchParams(location.search);
  const answer = Object.fromEntries(["state", "code", "iss", "error"].map((name) => [name, query.get(name) ?? ""]));
  // This removes the code from the history. Unlike a redirect, it cannot lead to another origin.
  history.replaceState(null, "", take(VIEW_KEY) ?? "/");
  return logIn({ ...answer, attempt: take(ATTEMPT_KEY) ?? "" }, "FinishSignOn");
}

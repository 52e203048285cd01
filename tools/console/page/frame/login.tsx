import { FormEvent, useState } from "react";
import { ApiError, logIn, toApiError } from "../data/api";
import type { SessionState } from "../data/messages";
import { beginSignOn } from "../data/sign_on";
import { bind, ErrorNotice, Field } from "../parts/basics";

type LoginProps = { hasSignOn: boolean; signOnError?: ApiError; onLogin: (session: SessionState) => void };

export function Login({ hasSignOn, signOnError, onLogin }: LoginProps) {
  const [usesToken, setUsesToken] = useState(false);
  const [user, setUser] = useState("");
  const [secret, setSecret] = useState("");
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState(signOnError);
  const signOn = () => beginSignOn().catch((thrown) => setError(toApiError(thrown)));

  async function submit(event: FormEvent) {
    event.preventDefault();
    setBusy(true);
    try {
      onLogin(await logIn(usesToken ? { token: secret.trim() } : { user, password: secret }));
    } catch (thrown) {
      setError(toApiError(thrown));
      setBusy(false);
    }
  }

  function changeKind() {
    setUsesToken(!usesToken);
    setSecret("");
    setError(undefined);
  }

  return (
    <main className="login">
      <form className="panel" onSubmit={submit}>
        <img src="/icon.svg" alt="" />
        <h1>Log in to Conclave</h1>
        <p className="muted">
          Use your login for the cluster. You have the same permissions here as in any other client.
        </p>
        {hasSignOn && (
          <button type="button" className="btn btn-primary" onClick={signOn}>
            Log in with single sign-on
          </button>
        )}
        {!usesToken && (
          <Field label="User">
            <input
              className="form-control"
              required
              autoFocus
              {...bind(user, setUser)}
              autoComplete="username"
              autoCapitalize="none"
            />
          </Field>
        )}
        <Field label={usesToken ? "OIDC token" : "Password"}>
          <input
            type="password"
            className="form-control"
            required
            {...bind(secret, setSecret)}
            autoComplete={usesToken ? "off" : "current-password"}
          />
        </Field>
        {error && <ErrorNotice error={error} />}
        <button className={hasSignOn ? "btn btn-plain" : "btn btn-primary"} disabled={isBusy}>
          Log in
        </button>
        <button type="button" className="btn btn-quiet" onClick={changeKind}>
          {usesToken ? "Use a password" : "Use a token"}
        </button>
      </form>
    </main>
  );
}

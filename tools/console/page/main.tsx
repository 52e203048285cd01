import "bootstrap5/css/bootstrap.css";
import "./style/theme.css";
import "./style/icons.css";
import "./style/frame.css";
import "./style/parts.css";
import "./style/views.css";

import { useEffect, useState } from "react";
import { createRoot } from "react-dom/client";
import { ApiError, call, SESSION_ENDED, toApiError } from "./data/api";
import type { SessionState } from "./data/messages";
import { finishSignOn, isBackFromProvider } from "./data/sign_on";
import { Source } from "./data/source";
import { Frame } from "./frame/frame";
import { Login } from "./frame/login";
import { Routes } from "./frame/routes";
import { ErrorNotice, SessionContext } from "./parts/basics";

function App() {
  const [session, setSession] = useState<SessionState>();
  const [error, setError] = useState<ApiError>();
  useEffect(() => {
    const fail = (thrown: unknown) => setError(toApiError(thrown));
    const signOn: Promise<unknown> = isBackFromProvider() ? finishSignOn().catch(fail) : Promise.resolve();
    signOn.then(() => call<SessionState>("GetSession")).then(setSession, fail);
  }, []);
  if (!session) return <main className="login">{error && <ErrorNotice error={error} />}</main>;
  if (!session.isReady) return <Login hasSignOn={session.hasSignOn} signOnError={error} onLogin={setSession} />;
  return (
    <SessionContext.Provider value={session}>
      <Frame>
        <Routes />
      </Frame>
    </SessionContext.Provider>
  );
}

// A reload removes all data of the previous user, and then shows the login.
window.addEventListener(SESSION_ENDED, () => location.reload(), { once: true });
document.addEventListener("visibilitychange", Source.refreshAll);
createRoot(document.getElementById("root")!).render(<App />);

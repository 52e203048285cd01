"""A console with single sign-on, its OIDC provider, and a browser."""

import contextlib
import json
import subprocess
import urllib.parse
from pathlib import Path

import install
from browser import Browser
from loopback import listens, new_addresses
from waiting import wait_until

_SECRET = "a secret: with+signs%"


class Provider:
    """A process of oidc-provider. It has another host than the console, so it is another site."""

    def __init__(self, session, stack, callback):
        self.url = f"http://{next(new_addresses())}"
        self._process = stack.enter_context(session.programs.running(
            ["node", Path(__file__).with_name("provider.cjs"), self.url, callback, _SECRET],
            session.directory / "provider.log", env={"NODE_PATH": str(install.oidc_provider())},
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        self.configure()

    def configure(self, **changes):
        settings = {"key": "first", "groups": ["staff"], "seconds": 3600, **changes}
        print(json.dumps(settings), file=self._process.stdin, flush=True)
        assert self._process.stdout.readline() == "ready\n", "the provider has ended; see provider.log"


class Site:
    def __init__(self, session, stack):
        self._session, self._stack = session, stack
        self._address = next(new_addresses())
        self.url = f"https://{self._address}"
        self.callback = self.url + "/oidc/callback"
        self.provider = self.new_provider()
        self.cluster = None
        self._console = stack.enter_context(contextlib.ExitStack())
        # The provider's pages would load a font from the internet.
        self.page = stack.enter_context(contextlib.closing(Browser(
            "--ignore-certificate-errors", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*")))

    def new_provider(self):
        return Provider(self._session, self._stack, self.callback)

    def reset(self, cluster):
        """Forgets all logins. It restarts the console, which limits the failed logins of all tests together."""
        if self.cluster is None:
            self.cluster = cluster
            self._prepare_console()
        self.provider.configure()
        self.forget_logins()
        self._console.close()
        self._start_console()

    def _prepare_console(self):
        directory, cluster = self._session.directory, self.cluster
        cluster.json("acl", "add", "--token-group", "staff", "--operation", "describe", "--cluster")
        cluster.json("cert", "server", directory / "tls", "--host", self._address.split(":")[0],
                     "--authority", cluster.authority)
        (directory / "secret").write_text(_SECRET, encoding="ascii")

    def _start_console(self):
        directory, cluster = self._session.directory, self.cluster
        self._console.enter_context(self._session.programs.running(
            [*cluster.command(), "console", "--listen", self._address,
             "--tls-dir", directory / "tls", "--oidc-issuer", self.provider.url,
             "--oidc-client-id", "console", "--oidc-client-secret-file", directory / "secret",
             "--oidc-scopes", "cluster", "--oidc-resource", "urn:conclave"], directory / "console.log"))
        wait_until(lambda: listens(self._address), "the console listens")

    def forget_logins(self):
        self.page.open("about:blank")
        self.page.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})

    def call(self, method, **request):
        """Calls the console's API from its page, and returns the JSON."""
        return self.page.run("""return fetch("/api/" + arguments[0], {method: "POST",
            headers: {"Content-Type": "application/json"}, body: JSON.stringify(arguments[1])})
            .then((response) => response.json())""", method, request)

    def enter_password(self):
        """Passes the provider's pages. Returns the parameters with which it sends the browser back."""
        self.page.find("input[name=login]").send_keys("maria")
        self.page.find("input[name=password]").send_keys("any")
        self.page.click("Sign-in")
        self.page.click("Continue")
        self.page.wait(lambda: self.page.driver.current_url.startswith(self.url), "the browser is back")
        return query_of(self.page.run("return performance.getEntriesByType('navigation')[0].name"))

    def log_in(self, path="/acls"):
        self.forget_logins()
        self.page.open(self.url + path)
        self.page.click("Log in with single sign-on")
        self.enter_password()
        self.page.find("button", "Log out maria")

    def begin(self):
        """Begins a login that the page does not know. Returns its secret, and its parameters."""
        self.forget_logins()
        self.page.open(self.url)
        start = self.call("BeginSignOn")
        return start["attempt"], query_of(start["url"])

    def intercept(self, provider=None, **changes):
        """Logs in at the provider with changed parameters. Returns the request for FinishSignOn."""
        attempt, query = self.begin()
        self.open(f"{(provider or self.provider).url}/auth", {**query, **changes})
        answer = self.enter_password()
        self.page.expect("did not begin in this tab")
        return {"attempt": attempt, **answer}

    def open(self, url, query):
        self.page.open(f"{url}?{urllib.parse.urlencode(query)}")


def query_of(url):
    return dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(url).query))

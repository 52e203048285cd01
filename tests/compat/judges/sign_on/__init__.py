"""Chromium logs in to the console through npm's oidc-provider, and an attacker tries to."""

import contextlib
import functools

from session import expect_equal
from waiting import wait_until

from .site import Site


def _expect_refusal(site, answer, reason):
    result = site.call("FinishSignOn", **answer)
    assert reason in result.get("message", ""), f"expected the error '{reason}', got {result}"


def login(site):
    site.log_in("/acls?filter=staff")
    site.page.expect_row("Group:staff", "Describe")
    expect_equal(site.page.driver.current_url, site.url + "/acls?filter=staff", "the view")
    site.page.click("Log out maria")
    site.page.expect("Log in to Conclave")


def cancelled_login(site):
    site.page.open(site.url)
    site.page.click("Log in with single sign-on")
    site.page.click("[ Cancel ]")
    site.page.expect("access_denied", "Log in to Conclave")


def foreign_state(site):
    """The victim has begun a login, and opens a link with the answer to the attacker's login."""
    answer = site.intercept()
    site.forget_logins()
    site.page.open(site.url)
    site.page.click("Log in with single sign-on")
    site.page.find("input[name=login]")
    site.open(site.callback, answer)
    site.page.expect("did not begin in this tab", "Log in to Conclave")


def foreign_nonce(site):
    _expect_refusal(site, site.intercept(nonce="foreign"), "the nonce of another login")


def stolen_code(site):
    answer = site.intercept()
    attempt, query = site.begin()
    _expect_refusal(site, {**answer, "attempt": attempt, "state": query["state"]}, "invalid_grant")


def replayed_code(site):
    answer = site.intercept()
    expect_equal(site.call("FinishSignOn", **answer).get("user"), "maria", "the first login")
    _expect_refusal(site, answer, "invalid_grant")


def redirects(site):
    path = "//evil.example/?redirect_uri=https://evil.example"
    site.log_in(path)
    expect_equal(site.page.driver.current_url, site.url + path, "the view")
    _, query = site.begin()
    site.open(site.provider.url + "/auth", {**query, "redirect_uri": "https://evil.example/"})
    site.page.expect("invalid_redirect_uri")


def foreign_issuer(site):
    answer = site.intercept(site.new_provider())
    _expect_refusal(site, answer, "another issuer")
    _expect_refusal(site, {**answer, "iss": site.provider.url}, "invalid_grant")
    result = site.call("LogIn", token=site.cluster.token("admin"))
    expect_equal(result.get("code"), "AUTHENTICATION_FAILED", "a login with a foreign token")


def removed_group(site):
    """The session keeps the group until its token expires."""
    site.provider.configure(seconds=20)
    site.log_in()
    site.page.expect_row("Group:staff")
    site.provider.configure(groups=[])
    site.page.expect("Log in to Conclave")
    site.log_in()
    site.page.expect("lacks the permission describe")


def outage(site):
    site.log_in()
    site.provider.configure(down=True)
    wait_until(lambda: "cannot fetch the keys" in str(site.cluster.json("cluster", "health")),
               "the health reports the outage")
    site.page.open(site.url + "/acls")
    site.page.expect_row("Group:staff")


def removed_key(site):
    site.log_in()
    site.provider.configure(key="second")
    site.page.expect("Log in to Conclave")
    site.log_in()
    site.page.expect_row("Group:staff")


def judge(session):
    tests = session.admitted([login, cancelled_login, foreign_state, foreign_nonce, stolen_code,
                              replayed_code, redirects, foreign_issuer, removed_group, outage,
                              removed_key])
    with contextlib.ExitStack() as stack:
        site = Site(session, stack)

        def run(test, cluster):
            site.reset(cluster)
            test(site)

        session.run_secured({name: functools.partial(run, test) for name, test in tests.items()}, 1,
                            {"oidc.issuer": site.provider.url, "oidc.groups.claim": "groups",
                             "oidc.keys.refresh.ms": 2000})

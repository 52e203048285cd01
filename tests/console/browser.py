"""Drives Debian's Chromium, and finds the parts of the console's page by the texts that users see."""

import json
import os
import shutil
import tempfile

from selenium import webdriver
from selenium.common.exceptions import StaleElementReferenceException
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.select import Select

from waiting import wait_until

_FLAGS = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync",
          "--disable-background-networking", "--disable-component-update", "--disable-dev-shm-usage",
          "--no-proxy-server", "--lang=en-US"]

# Returns the visible elements that match a selector. An open dialog hides the rest of the page.
_VISIBLE = """
const scope = document.querySelector("dialog[open]") ?? document;
const visible = [...scope.querySelectorAll(arguments[0])].filter((each) => each.getClientRects().length > 0);
"""


def _program(name):
    path = shutil.which(name)
    if path is None:
        raise AssertionError(f"{name} is missing; tools/test installs it")
    return path


class Browser:
    """One browser with an empty profile. Every method waits until the page shows what it needs."""

    def __init__(self, *flags):
        self._profile = tempfile.TemporaryDirectory(prefix="browser.")
        options = webdriver.ChromeOptions()
        options.binary_location = _program("chromium")
        # Chromium's sandbox does not work for root, nor within the sandbox of Bazel.
        is_confined = os.geteuid() == 0 or "TEST_TMPDIR" in os.environ
        for flag in [*_FLAGS, *flags, f"--user-data-dir={self._profile.name}"] + ["--no-sandbox"] * is_confined:
            options.add_argument(flag)
        options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
        service = Service(_program("chromedriver"), env={**os.environ, "HOME": self._profile.name})
        self.driver = webdriver.Chrome(service=service, options=options)
        self.resize(1360, 900)

    def close(self):
        self.driver.quit()
        shutil.rmtree(self._profile.name, ignore_errors=True)

    def open(self, url):
        self.driver.get(url)

    def run(self, script, *arguments):
        return self.driver.execute_script(script, *arguments)

    def resize(self, width, height):
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride",
                                    {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False})

    def prefer(self, theme):
        """Sets the theme of the operating system: light or dark."""
        self.driver.execute_cdp_cmd("Emulation.setEmulatedMedia",
                                    {"features": [{"name": "prefers-color-scheme", "value": theme}]})

    # --- Reading the page

    def texts(self, selector):
        return self.run(_VISIBLE + "return visible.map((each) => each.innerText ?? '')", selector)

    def text(self):
        return self.run("return document.body.innerText")

    def rows(self):
        """Returns the texts of the cells of all tables."""
        return self.run(_VISIBLE + "return visible.map((row) => [...row.cells].map((cell) => cell.innerText.trim()))",
                        "tbody tr:not(.details)")

    def command(self):
        """Returns the conclave command that the view or its dialog shows."""
        return self.texts(".command code")[0]

    def wait(self, condition, what, timeout=60):
        try:
            return wait_until(condition, what, timeout)
        except AssertionError as error:
            self.screenshot("failure")
            raise AssertionError(f"{error}. The page shows:\n{self.text()[:3000]}") from None

    def expect(self, *texts):
        self.wait(lambda: all(text in self.text() for text in texts), f"the page has {texts}")

    def expect_row(self, *cells):
        """Waits for a row that has all these cells, and returns it."""
        return self.wait(lambda: next((row for row in self.rows() if set(cells) <= set(row)), None), f"a row has {cells}")

    def errors(self):
        """Returns the errors of scripts and the violations of the content policy since the last call."""
        return [entry["message"] for entry in self.driver.get_log("browser")
                if entry["level"] == "SEVERE" and entry["source"] != "network"]

    def calls(self, method):
        """Returns the number of finished requests for a method of the API since the page was loaded."""
        return self.run("return performance.getEntriesByType('resource').filter((each) => each.name.endsWith(arguments[0])).length",
                        "/api/" + method)

    # --- Acting

    def find(self, selector, name=None):
        """Returns the first enabled element with this label or text."""
        script = _VISIBLE + """
            const names = (each) => [each.ariaLabel, (each.labels?.[0]?.querySelector("span") ?? each).innerText?.trim()];
            return visible.find((each) => !each.disabled && (arguments[1] === null || names(each).includes(arguments[1])));"""
        return self.wait(lambda: self.run(script, selector, name), f"there is {selector} with the name {json.dumps(name)}")

    def click(self, name, selector="a, button, input[type=checkbox]"):
        def try_click():
            try:
                self.find(selector, name).click()
                return True
            except StaleElementReferenceException:
                return False  # The page has just replaced the element.

        self.wait(try_click, f"a click on {name}")

    def fill(self, label, text):
        field = self.find("input, textarea", label)
        field.send_keys(Keys.CONTROL, "a")
        field.send_keys(text or Keys.DELETE)

    def choose(self, label, option):
        Select(self.find("select", label)).select_by_visible_text(option)

    def press(self, *keys):
        for key in keys:
            self.driver.switch_to.active_element.send_keys(key)

    def confirm(self, action):
        """Presses the button of a dialog, and waits until the dialog has closed."""
        self.click(action, "footer button")
        self.wait(lambda: not self.driver.find_elements(By.TAG_NAME, "dialog"), "the dialog has closed")

    def log_in(self, user, password):
        self.fill("User", user)
        self.fill("Password", password)
        self.click("Log in")

    def screenshot(self, name):
        """Saves the window in the outputs of the test, where a person can judge it."""
        directory = os.environ.get("TEST_UNDECLARED_OUTPUTS_DIR")
        if directory:
            self.driver.save_screenshot(os.path.join(directory, name + ".png"))

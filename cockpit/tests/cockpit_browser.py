"""Headless Chromium, logged in to the Cockpit of cockpit_lab.sh, and looking at our page."""
import contextlib
import os
import pathlib
import shutil
import subprocess
import time
import traceback
from typing import Any, Callable, Iterator

from selenium import webdriver
from selenium.common.exceptions import WebDriverException
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.select import Select

PATIENCE_S = 180
PAGE = "iframe[name$='/ha-xvm']"


def on_node(*command: str) -> str:
    return subprocess.run(["ci/lab", "shell", "n1", *command], stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, text=True, check=False).stdout


def same(found: object, expected: object) -> None:
    assert found == expected, f"{found!r} instead of {expected!r}"


def until(what: str, look: Callable[[], Any]) -> Any:
    deadline = time.monotonic() + PATIENCE_S
    while time.monotonic() < deadline:
        with contextlib.suppress(WebDriverException):  # Cockpit is loading
            if found := look():
                return found
        time.sleep(0.2)
    raise AssertionError(f"not within {PATIENCE_S} s: {what}")


class Browser:
    def __init__(self, pictures: pathlib.Path) -> None:
        options = webdriver.ChromeOptions()
        options.binary_location = shutil.which("chromium") or "chromium"
        options.accept_insecure_certs = True  # Cockpit signs its own
        for argument in ("--headless=new", "--disable-gpu", "--disable-quic", "--no-first-run",
                         "--disable-dev-shm-usage", "--disable-background-networking",
                         "--disable-component-update", "--disable-sync",
                         *["--no-sandbox"] * (os.geteuid() == 0)):
            options.add_argument(argument)
        options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
        service = Service(shutil.which("chromedriver") or "chromedriver")
        self.driver = webdriver.Chrome(service=service, options=options)
        self.pictures = pictures
        self.resize(1280, 800)

    def resize(self, width: int, height: int) -> None:
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {
            "width": width, "height": height, "deviceScaleFactor": 1, "mobile": False})

    def loads_login_page(self) -> bool:
        """Chromium may give up a request when another lab adds a network interface."""
        self.driver.get(os.environ["COCKPIT_URL"] + "/ha-xvm")
        time.sleep(2)
        return bool(self.driver.find_element(By.ID, "login-user-input").is_displayed())

    def log_in(self) -> None:
        until("the login page", self.loads_login_page)
        self.type("#login-user-input", "alice")
        self.type("#login-password-input", os.environ["COCKPIT_PASSWORD"] + Keys.ENTER)
        self.enter_page()

    def enter_page(self) -> None:
        self.driver.switch_to.default_content()
        self.driver.switch_to.frame(self.visible(PAGE))
        self.visible("main")

    @contextlib.contextmanager
    def shell(self) -> Iterator[None]:
        """Cockpit's frame around the page."""
        self.driver.switch_to.default_content()
        yield
        self.enter_page()

    def become_administrator(self) -> None:
        with self.shell():
            self.press("Limited access")
            self.type("[role=dialog] input[type=password]", os.environ["COCKPIT_PASSWORD"])
            self.press("Authenticate")
            self.shows("body", "Administrative access")

    def choose_style(self, style: str) -> None:
        with self.shell():
            self.press("Session")
            self.press(style)
            self.driver.switch_to.active_element.send_keys(Keys.ESCAPE)

    def ask(self, expression: str, *arguments: object) -> Any:
        return self.driver.execute_script(f"return {expression}", *arguments)

    def texts(self, selector: str) -> list[str]:
        return list(self.ask("[...document.querySelectorAll(arguments[0])].map("
                             "(e) => e.innerText.trim().replace(/\\s+/g, ' '))", selector))

    def shows(self, selector: str, text: str) -> None:
        try:
            until(text, lambda: any(text in shown for shown in self.texts(selector)))
        except AssertionError:
            raise AssertionError(f"no {text!r} in {selector}: {self.texts(selector)[:9]}") from None

    def visible(self, selector: str, by: str = By.CSS_SELECTOR) -> Any:
        return until(selector, lambda: next(
            (e for e in self.driver.find_elements(by, selector) if e.is_displayed()), None))

    def click(self, selector: str, by: str = By.CSS_SELECTOR) -> None:
        until(selector, lambda: self.visible(selector, by).click() is None)

    def press(self, name: str, within: str = "") -> None:
        """The button, link or label of that name, once it is enabled."""
        enabled = "*[self::button or self::a or self::label][not(@aria-disabled='true')]"
        named = f"[@aria-label='{name}' or normalize-space()='{name}']"
        self.click(f"{within}//{enabled}{named}", By.XPATH)

    def confirm(self, verb: str) -> None:
        self.press(verb, within="//dialog")

    def type(self, selector: str, text: str) -> None:
        self.visible(selector).send_keys(text)

    def select(self, selector: str, value: str) -> None:
        Select(self.visible(selector)).select_by_value(value)

    def replace(self, selector: str, text: str) -> None:
        self.type(selector, Keys.CONTROL + "a" + Keys.NULL + Keys.DELETE + text)

    def filter(self, words: str) -> None:
        self.replace("[type=search]", words)

    def picture(self, name: str) -> None:
        self.pictures.mkdir(parents=True, exist_ok=True)
        self.driver.save_screenshot(str(self.pictures / f"{name}.png"))

    def expect_only_text(self) -> None:
        """The names in these tests are images, if anything takes them for markup."""
        same(self.texts("img"), [])

    def expect_no_complaint(self) -> None:
        """Exceptions, missing files, and what Cockpit's security policy has refused."""
        lines = [line["message"] for line in self.driver.get_log("browser")
                 if line["level"] == "SEVERE"]
        same([line for line in lines if "/ha-xvm/" in line or "/static/fonts/" in line], [])


@contextlib.contextmanager
def logged_in(pictures: pathlib.Path) -> Iterator[Browser]:
    browser = Browser(pictures)
    try:
        browser.log_in()
        yield browser
    finally:
        browser.driver.quit()


def run_stories(browser: Browser, stories: list[Callable[[Browser], None]]) -> int:
    """Each builds on those before it, so the first failure ends them. Returns the exit code."""
    for story in stories:
        begun, title = time.monotonic(), story.__name__.replace("_", " ")
        try:
            story(browser)
            browser.expect_only_text()
            browser.expect_no_complaint()
        except (AssertionError, WebDriverException):
            print(f"FAILED {title}\n{traceback.format_exc()}see {browser.pictures}", flush=True)
            browser.picture(f"failed-{story.__name__}")
            return 1
        print(f"ok     {title} ({(time.monotonic() - begun) * 1000:.0f} ms)", flush=True)
    return 0

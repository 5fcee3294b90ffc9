"""Tests of where the API client sends a token, and of its errors for misbehaving servers."""

import gc
import ssl
import threading

import pytest

from pacman_engine.client import transport
from pacman_engine.client.connection import Connection
from pacman_engine.client.errors import ClientError
from pacman_engine.client.site_urls import parse_url
from pacman_engine.client.token_format import new_token
from tests.certificate import certificate
from tests.pacman_engine.client.servers import tokens_seen
from tests.timeouts import LONG_TIMEOUT

HTML = b"<html><h1>Welcome to the guest network</h1></html>"


def connect(server, **options):
    return Connection(server.url, new_token(server.url), **options)


def error_of(call, *arguments, **options):
    with pytest.raises(ClientError) as caught:
        call(*arguments, **options)
    return caught.value


def answer_empty(exchange):
    exchange.reply(200, {})


@pytest.mark.parametrize(
    ("typed", "origin", "course"),
    [
        ("pacman.example", "https://pacman.example", None),
        (' "HTTPS://Pacman.Example:443/"\r\n', "https://pacman.example", None),
        ("pacman.example:8443/courses/ai-1/teams/x/?a=b#c", "https://pacman.example:8443", "ai-1"),
        ("localhost:8000/courses/ai", "http://localhost:8000", "ai"),
        ("[::1]:8000", "http://[::1]:8000", None),
        ("https://bücher.example/api/v1/", "https://xn--bcher-kva.example", None),
    ],
)
def test_a_url_is_accepted_however_it_was_typed(typed, origin, course):
    url = parse_url(typed)
    assert (url.origin, url.course) == (origin, course)


@pytest.mark.parametrize(
    "typed", ["", "ftp://x", "https://", "a b", "x:99999", "http://[", "a..b", "\ud800", "u:p@x"]
)
def test_other_text_is_not_a_url(typed):
    assert error_of(parse_url, typed).code == "invalid-url"


def test_a_token_is_refused_for_another_site_for_plain_http_and_with_a_typo():
    secure, plain = "https://pacman.example", "http://pacman.example"
    token = new_token(secure)
    assert error_of(Connection, "https://other.example", token).code == "token-for-other-site"
    assert error_of(Connection, plain, new_token(plain)).code == "insecure-site"
    assert error_of(Connection, secure, token[:-1]).code == "token-malformed"


def test_the_token_is_sent_only_to_the_api(start_server):
    server = start_server(answer_empty)
    connection = connect(server)
    connection.download(f"{server.url}/runtime/image.wasm")
    connection.download(f"{server.url}/api/v1/../../page")
    assert tokens_seen(server) == []
    connection.get("/me")
    assert tokens_seen(server) == [f"Bearer {connection.token}"]


def test_redirects_and_links_to_another_origin_are_not_followed(start_server):
    other = start_server(answer_empty)
    link = f"{other.url}/api/v1/courses"
    server = start_server(lambda exchange: exchange.reply(307, Location=link))
    error = error_of(connect(server).get, "/courses")
    assert (error.code, other.url in str(error)) == ("redirected", True)
    server.respond = lambda exchange: exchange.reply(200, {"items": [1], "next": link})
    assert error_of(connect(server).items, "/courses").code == "other-site"
    assert other.requests == []


def test_a_list_is_read_page_by_page_as_far_as_needed(start_server):
    def respond(exchange):
        page = len(server.requests)
        link = f"{server.url}/api/v1/list?offset={page}" if page % 3 else None
        exchange.reply(200, {"items": [page], "next": link})

    server = start_server(respond)
    assert connect(server).items("/list") == [1, 2, 3]
    assert connect(server).items("/list", at_most=2) == [4, 5]


def test_a_proxy_never_sees_the_token(start_server, monkeypatch):
    proxy, server = start_server(lambda exchange: exchange.reply(200)), start_server(answer_empty)
    for name in ("http_proxy", "https_proxy"):
        monkeypatch.setenv(name, proxy.url)
    monkeypatch.setenv("no_proxy", "other.example")
    connect(server).get("/me")
    assert proxy.requests == []
    site = "https://pacman.example"  # only the proxy is contacted
    error_of(Connection(site, new_token(site)).get, "/me")
    assert [one.command for one in proxy.requests] == ["CONNECT"]
    assert tokens_seen(proxy) == []


@pytest.mark.filterwarnings("ignore::ResourceWarning")  # http.client leaks a refused tunnel
@pytest.mark.parametrize("problem", ["not running", "wants a password", "hangs up"])
def test_an_error_names_the_proxy_but_not_its_password(
    problem, start_server, closed_url, monkeypatch
):
    responses = {"wants a password": lambda one: one.reply(407), "hangs up": lambda one: None}
    url = start_server(responses[problem]).url if problem in responses else closed_url
    port = url.rpartition(":")[2]
    monkeypatch.setenv("https_proxy", f"http://ann:s3cret@127.0.0.1:{port}")
    monkeypatch.setenv("no_proxy", "other.example")
    message = str(error_of(Connection("https://pacman.example").get, "/"))
    assert f"proxy 127.0.0.1:{port}" in message
    assert "s3cret" not in message
    gc.collect()


def test_https_needs_a_trusted_certificate(start_server, tmp_path, monkeypatch):
    public, key = certificate(tmp_path)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(public, key)
    server = start_server(answer_empty, tls)
    assert error_of(connect(server).get, "/me").code == "bad-certificate"
    assert server.requests == []
    trusting = ssl.create_default_context(cafile=public)
    monkeypatch.setattr(transport, "_tls_context", lambda: trusting)
    assert connect(server).get("/me") == {}
    plain = start_server(answer_empty).url.replace("http", "https")
    assert error_of(Connection(plain).get, "/").code == "no-tls"


def test_python_without_certificates_uses_those_of_macos(start_server, tmp_path, monkeypatch):
    public, key = certificate(tmp_path)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(public, key)
    server = start_server(answer_empty, tls)
    no_file = ssl.get_default_verify_paths()._replace(cafile=None)
    monkeypatch.setattr(ssl, "get_default_verify_paths", lambda: no_file)
    monkeypatch.setattr(transport, "_MACOS_CERTIFICATES", public)
    monkeypatch.setattr(transport, "_tls_context", transport._tls_context.__wrapped__)
    monkeypatch.delenv("SSL_CERT_FILE", raising=False)
    assert error_of(connect(server).get, "/me").code == "bad-certificate"
    monkeypatch.setattr("sys.platform", "darwin")
    assert connect(server).get("/me") == {}


def test_a_silent_server_times_out(start_server):
    finished = threading.Event()
    server = start_server(lambda exchange: finished.wait(LONG_TIMEOUT))
    error = error_of(connect(server, timeout=0.05).get, "/me")
    finished.set()
    assert error.is_transient


def test_a_response_must_be_complete_and_within_the_limit(start_server):
    server = start_server(lambda exchange: exchange.reply(200, b"x" * 100))
    assert error_of(connect(server).download, "/file", max_bytes=99).code == "response-too-large"
    server.respond = lambda exchange: exchange.reply(200, b"x", Content_Length=100)
    assert error_of(connect(server).download, "/file").code == "connection-lost"


@pytest.mark.parametrize(
    ("status", "body", "code"),
    [
        (200, HTML, "wrong-site"),
        (200, {"software": "wiki"}, "wrong-site"),
        (200, b"[]", "wrong-site"),
        (200, {"software": "pacman-tournament"}, "incompatible-site"),
        (302, b"", "wrong-site"),
        (403, HTML, "wrong-site"),
        (511, HTML, "wrong-site"),
        (404, HTML, "no-api"),
        (410, {"code": "gone", "detail": "Use v2."}, "incompatible-site"),
        (429, HTML, "rate-limited"),
        (429, {"code": "rate-limited", "detail": "\x1b[2JWait."}, "rate-limited"),
        (502, HTML, "unavailable"),
    ],
    ids=lambda value: str(value)[:20],
)
def test_login_explains_a_wrong_or_unavailable_site(cli, start_server, status, body, code):
    server = start_server(lambda exchange: exchange.reply(status, body))
    done = cli("login", server.url, "--json", stdin=new_token(server.url).encode())
    assert (done.code, done.error) == (2, code)
    assert len(done.err.splitlines()) == 1
    assert tokens_seen(server) == []


@pytest.mark.parametrize("command", ["login", "submit", "status", "standings", "matches"])
def test_without_a_network_each_command_gives_one_message(cli, closed_url, monkeypatch, command):
    monkeypatch.setenv("PACMAN_SITE", closed_url)
    monkeypatch.setenv("PACMAN_TOKEN", new_token(closed_url))
    done = cli(command)
    assert (done.code, done.out, len(done.err.splitlines())) == (2, "", 1)
    assert closed_url in done.err
    assert cli(command, "--json").error == "unreachable"

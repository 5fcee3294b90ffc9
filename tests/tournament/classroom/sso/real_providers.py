"""Real identity providers on loopback, installed by scripts/identity-providers.sh.

Their URLs use localhost and the site's uses 127.0.0.1, so the redirect back is cross-site.
"""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

from cryptography.hazmat.primitives.asymmetric import rsa

from tests.certificate import certificate
from tests.live_site import ROOT, free_port, is_listening
from tests.subprocesses import Service, await_true, find_program

INSTALLED = ROOT / "var" / "identity-providers"


def installed(path):
    assert (INSTALLED / path).exists(), f"{path} is missing: run scripts/identity-providers.sh"
    return INSTALLED / path


class Provider(Service):
    """Base class for an identity provider that signs in every visitor as the person last passed to
    `set_person`.
    """

    def __init__(self, folder):
        self.folder, self.port = folder, free_port()
        self.url = f"http://localhost:{self.port}"
        folder.mkdir()

    def set_person(self, claims):
        (self.folder / "person.json").write_text(json.dumps(claims))

    def log(self):
        return (self.folder / "provider.log").read_text()

    def _run(self, *command, **environment):
        with (self.folder / "provider.log").open("ab") as log:
            self._process = subprocess.Popen(
                command,
                env={**os.environ, **environment},
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
        await_true(
            lambda: is_listening(self.port), "the provider listens", self._process, log=self.log
        )


class OidcProvider(Provider):
    """The `oidc-provider` package from npm, run as a server. Set `site_url` before starting it."""

    SECRET = "needs+URL/encoding: 100%"

    def __init__(self, folder):
        super().__init__(folder)
        self.site_url = ""
        self.methods = ["client_secret_basic", "client_secret_post"]
        self.environment = {
            "OIDC_ISSUER": self.url,
            "OIDC_CLIENT_ID": "urn:uni:pacman",
            "OIDC_CLIENT_SECRET": self.SECRET,
        }

    def start(self):
        client = {
            "client_id": self.environment["OIDC_CLIENT_ID"],
            "client_secret": self.SECRET,
            "redirect_uris": [f"{self.site_url}/accounts/oidc/university/login/callback/"],
            "token_endpoint_auth_method": self.methods[0],
        }
        config = self.folder / "config.json"
        config.write_text(
            json.dumps({"issuer": self.url, "client": client, "methods": self.methods})
        )
        self._run(
            find_program("node", "nodejs"),
            Path(__file__).parent / "oidc_provider" / "server.js",
            installed("oidc/node_modules/oidc-provider"),
            config,
            self.folder / "person.json",
        )


class SimpleSamlPhp(Provider):
    """Debian's SimpleSAMLphp, run as a server.

    It sends only the attributes that the site's metadata requests.
    """

    def __init__(self, folder):
        super().__init__(folder)
        self.environment = {
            "SAML_ENTITY_ID": "https://idp.uni.example/idp",
            "SAML_METADATA_URL": f"{self.url}/saml2/idp/metadata.php",
            "SAML_UID": "subject-id",
        }
        self.set_person({})
        self.replace_key()

    def replace_key(self):
        certificate(self.folder, rsa.generate_private_key(65537, 2048))

    def import_metadata(self, xml):
        (self.folder / "site.xml").write_text(xml)

    def start(self):
        files = installed("simplesamlphp")
        folder = f"{self.folder}/"
        config = {
            "baseurlpath": f"{self.url}/",
            **dict.fromkeys(("certdir", "datadir", "tempdir", "metadatadir"), folder),
            "attributenamemapdir": f"{files}/etc/simplesamlphp/attributemap/",
            "secretsalt": "only for tests",
            "timezone": "UTC",
            "admin.checkforupdates": False,
            "logging.handler": "stderr",
            "enable.saml20-idp": True,
            "module.enable": {"exampleauth": True},
            "session.cookie.secure": False,
            "session.phpsession.savepath": folder,
            "metadata.sources": [
                {"type": "flatfile"},
                {"type": "xml", "file": f"{folder}site.xml"},
            ],
            "authproc.idp": {"50": "core:AttributeLimit"},
        }
        hosted = {
            "host": "__DEFAULT__",
            "auth": "person",
            "privatekey": "key.pem",
            "certificate": "certificate.pem",
            "attributes.NameFormat": "urn:oasis:names:tc:SAML:2.0:attrname-format:uri",
            "assertion.encryption": True,
            "validate.authnrequest": True,
            "redirect.sign": True,
        }
        self._write_php("config", "$config", config)
        self._write_php(
            "saml20-idp-hosted", "$metadata", {self.environment["SAML_ENTITY_ID"]: hosted}
        )
        (self.folder / "authsources.php").write_text(
            "<?php $person = json_decode(file_get_contents(__DIR__ . '/person.json'), true);\n"
            "$config = ['person' => array_merge(['exampleauth:StaticSource'], $person)];\n"
        )
        self._run(
            find_program("php", "php-cli"),
            *("-d", "opcache.enable=0", "-S", f"127.0.0.1:{self.port}"),
            *("-t", files / "usr/share/simplesamlphp/www"),
            SIMPLESAMLPHP_CONFIG_DIR=folder,
        )

    def _write_php(self, name, variable, value):
        (self.folder / f"{name}.json").write_text(json.dumps(value))
        (self.folder / f"{name}.php").write_text(
            f"<?php {variable} = json_decode(file_get_contents(__DIR__ . '/{name}.json'), true);\n"
        )

"""A fake OpenID Connect and SAML identity provider on loopback, where a user is always
signed in.
"""

from __future__ import annotations

import base64
import hashlib
import json
import re
import secrets
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, unquote_plus, urlencode, urlsplit

import jwt
import xmlsec
from cryptography.hazmat.primitives.asymmetric import rsa
from lxml import etree
from onelogin.saml2.utils import OneLogin_Saml2_Utils as Saml

from tests.certificate import certificate

NS = "urn:oasis:names:tc:SAML:2.0"
METADATA = """<EntityDescriptor xmlns="{ns}:metadata" entityID="{url}">
<IDPSSODescriptor protocolSupportEnumeration="{ns}:protocol"><KeyDescriptor use="signing">
<KeyInfo xmlns="http://www.w3.org/2000/09/xmldsig#">
<X509Data><X509Certificate>{certificate}</X509Certificate></X509Data></KeyInfo></KeyDescriptor>
<SingleSignOnService Binding="{ns}:bindings:HTTP-Redirect" Location="{url}/saml"/>
</IDPSSODescriptor></EntityDescriptor>"""
RESPONSE = """<p:Response xmlns:p="{ns}:protocol" xmlns="{ns}:assertion" ID="r{id}" Version="2.0"
 IssueInstant="{now}" Destination="{to}" InResponseTo="{asked}"><Issuer>{url}</Issuer>
<p:Status><p:StatusCode Value="{ns}:status:Success"/></p:Status>
<EncryptedAssertion><a:Assertion xmlns:a="{ns}:assertion" ID="a{id}" Version="2.0"
 IssueInstant="{now}"><a:Issuer>{url}</a:Issuer>
<a:Subject><a:NameID Format="{ns}:nameid-format:transient">{id}</a:NameID>
<a:SubjectConfirmation Method="{ns}:cm:bearer">
<a:SubjectConfirmationData Recipient="{to}" InResponseTo="{asked}" NotOnOrAfter="{until}"/>
</a:SubjectConfirmation></a:Subject><a:Conditions NotOnOrAfter="{until}">
<a:AudienceRestriction><a:Audience>{site}</a:Audience></a:AudienceRestriction></a:Conditions>
<a:AuthnStatement AuthnInstant="{now}"><a:AuthnContext>
<a:AuthnContextClassRef>{ns}:ac:classes:Password</a:AuthnContextClassRef></a:AuthnContext>
</a:AuthnStatement><a:AttributeStatement>{attributes}</a:AttributeStatement>
</a:Assertion></EncryptedAssertion></p:Response>"""
ATTRIBUTE = '<a:Attribute Name="{}"><a:AttributeValue>{}</a:AttributeValue></a:Attribute>'


class FakeIdentityProvider(ThreadingHTTPServer):
    """An identity provider that runs in a background thread.

    Each `at_*` method serves one endpoint.

    Tests control it through three attributes:

    - `person` holds the signed-in user's OIDC claims or SAML attributes.
    - `away` lists the endpoints that close the connection without responding.
    - `signer` is the certificate and key that sign SAML responses.
    """

    def __init__(self, folder):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.own, self.sites = (
            [
                file.read_text()
                for file in certificate(folder, rsa.generate_private_key(65537, 2048))
            ]
            for _ in range(2)
        )
        self.person, self.away, self.signer = {}, (), self.own
        # The client's registered authentication method, and the methods that it has tried.
        self.auth_method, self.attempts, self.decode = "client_secret_basic", [], unquote_plus
        self.environment = {
            "OIDC_ISSUER": self.url,
            "OIDC_CLIENT_ID": "cup",
            "OIDC_CLIENT_SECRET": "of the tests",
            "SAML_ENTITY_ID": self.url,
            "SAML_METADATA_URL": f"{self.url}/metadata",
            "SAML_UID": "subject-id",
            "SAML_NAME": "the federation",
            "SAML_CERTIFICATE": self.sites[0],
            "SAML_KEY": self.sites[1],
            "no_proxy": "127.0.0.1",
        }
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def at_openid_configuration(self, asked):
        endpoints = {
            f"{one}_endpoint": f"{self.url}/{one}" for one in ("authorization", "token", "userinfo")
        }
        return {"issuer": self.url, "jwks_uri": f"{self.url}/keys", **endpoints}

    def at_authorization(self, asked):
        back = {"state": asked["state"], "code": asked["code_challenge"]}
        return f"{asked['redirect_uri']}?{urlencode(back)}"

    @staticmethod
    def challenge(verifier):
        digest = hashlib.sha256(verifier.encode()).digest()
        return base64.urlsafe_b64encode(digest).decode().rstrip("=")

    def at_token(self, asked):
        if basic := asked["authorization"].removeprefix("Basic "):
            method = "client_secret_basic"
            secret = self.decode(base64.b64decode(basic).decode().partition(":")[2])
        else:
            method, secret = "client_secret_post", asked["client_secret"]
        self.attempts.append(method)
        if (method, secret) != (self.auth_method, "of the tests"):
            return {"error": "invalid_client"}
        if asked["code"] != self.challenge(asked["code_verifier"]):
            return {"error": "invalid_grant"}
        claims = {"iss": self.url, "aud": "cup", "exp": int(time.time()) + 600, **self.person}
        key = jwt.Key.load(self.own[1], "RS256")
        return {"access_token": "a", "id_token": jwt.encode(claims, key, "RS256")}

    def at_userinfo(self, asked):
        return self.person

    def at_metadata(self, asked):
        return METADATA.format(
            ns=NS, url=self.url, certificate=Saml.format_cert(self.own[0], False)
        )

    def at_saml(self, asked):
        request = etree.fromstring(Saml.decode_base64_and_inflate(asked["SAMLRequest"]))
        to = request.get("AssertionConsumerServiceURL")
        text = RESPONSE.format(
            ns=NS,
            url=self.url,
            to=to,
            asked=request.get("ID"),
            site=request[0].text,
            id=secrets.token_hex(),
            now=Saml.parse_time_to_SAML(time.time()),
            until=Saml.parse_time_to_SAML(time.time() + 600),
            attributes="".join(ATTRIBUTE.format(*one) for one in self.person.items()),
        )
        signed = Saml.b64encode(
            Saml.add_sign(self._encrypted(text), self.signer[1], self.signer[0])
        )
        return f'<form method="post" action="{to}"><button name="SAMLResponse" value="{signed}">Go'

    def _encrypted(self, text):
        root, kinds, make = etree.fromstring(text), xmlsec.constants, xmlsec.template
        data = make.encrypted_data_create(root, kinds.TransformAes128Gcm, type=kinds.TypeEncElement)
        make.encrypted_data_ensure_cipher_value(data)
        key = make.add_encrypted_key(
            make.encrypted_data_ensure_key_info(data), kinds.TransformRsaOaep
        )
        make.encrypted_data_ensure_cipher_value(key)
        keys = xmlsec.KeysManager()
        keys.add_key(xmlsec.Key.from_memory(self.sites[0], kinds.KeyDataFormatCertPem))
        context = xmlsec.EncryptionContext(keys)
        context.key = xmlsec.Key.generate(kinds.KeyDataAes, 128, kinds.KeyDataTypeSession)
        context.encrypt_xml(data, root[-1][0])
        return etree.tostring(root)


class _Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        url = urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        name = re.sub(r"\W", "_", url.path.rpartition("/")[2])
        if name in self.server.away or not hasattr(self.server, f"at_{name}"):
            return  # Close the connection without a response.
        params = dict(parse_qsl(url.query or body))
        params["authorization"] = self.headers.get("Authorization", "")
        response = getattr(self.server, f"at_{name}")(params)
        is_text = isinstance(response, str)
        status = 400 if not is_text and "error" in response else 200
        self.send_response(302 if name == "authorization" else status)
        if name == "authorization":
            self.send_header("Location", response)
        self.send_header("Content-Type", "text/html" if is_text else "application/json")
        self.end_headers()
        self.wfile.write((response if is_text else json.dumps(response)).encode())

    do_POST = do_GET

    def log_message(self, *_):
        pass

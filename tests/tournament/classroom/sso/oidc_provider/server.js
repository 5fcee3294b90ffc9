// Runs oidc-provider on loopback. Usage: node server.js PACKAGE_FOLDER CONFIG_FILE PERSON_FILE
// Every sign-in succeeds at once, as the person whose claims are in PERSON_FILE.
import { generateKeyPairSync } from "node:crypto";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { pathToFileURL } from "node:url";

const [packageFolder, configFile, personFile] = process.argv.slice(2);
const { default: Provider } = await import(pathToFileURL(`${packageFolder}/lib/index.js`));
const read = (file) => JSON.parse(readFileSync(file, "utf8"));
const { issuer, client, methods } = read(configFile);
const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });

const provider = new Provider(issuer, {
  clients: [client],
  clientAuthMethods: methods,
  jwks: { keys: [privateKey.export({ format: "jwk" })] },
  cookies: { keys: ["only for tests"] },
  claims: {
    email: ["email", "email_verified"],
    profile: ["given_name", "family_name", "preferred_username", "hd"],
    groups: ["groups"],
  },
  findAccount: (_, accountId) => ({ accountId, claims: () => read(personFile) }),
  // The built-in sign-in, sign-out and error pages are disabled because they load an external font.
  features: { devInteractions: { enabled: false }, rpInitiatedLogout: { enabled: false } },
  renderError: (context, error) => {
    context.body = error;
  },
});

async function signIn(request, response) {
  const { params } = await provider.interactionDetails(request, response);
  const accountId = read(personFile).sub;
  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  const result = { login: { accountId }, consent: { grantId: await grant.save() } };
  await provider.interactionFinished(request, response, result);
}

const handle = provider.callback();
createServer((request, response) =>
  (request.url.startsWith("/interaction/") ? signIn : handle)(request, response),
).listen(new URL(issuer).port, "127.0.0.1");

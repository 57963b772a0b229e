// An identity provider for one test: node oidc-provider.mjs PORT [REDIRECT_ADDRESS]
// Anybody may sign in with any password. Who is called carol is in the group writers.
import Provider from "oidc-provider";

const port = Number(process.argv[2]);
const issuer = `http://127.0.0.1:${port}`;
const client = (name, algorithm) => ({
  client_id: name,
  client_secret: `secret of ${name} that is long enough for a signature`,
  redirect_uris: [process.argv[3] ?? `${issuer}/done`],
  token_endpoint_auth_method: "client_secret_post",
  id_token_signed_response_alg: algorithm,
});

const provider = new Provider(issuer, {
  clients: [client("cairn", "RS256"), client("shared", "HS256"), client("other", "RS256")],
  claims: { openid: ["sub", "groups"] },
  // Claims in the token itself, and not only where they can be asked for.
  conformIdTokenClaims: false,
  enabledJWA: { idTokenSigningAlgValues: ["RS256", "HS256"] },
  pkce: { required: () => false },
  findAccount: (_, id) => ({
    accountId: id,
    claims: () => ({ sub: id, groups: [id === "carol" ? "writers" : "others"] }),
  }),
});
provider.listen(port, "127.0.0.1", () => console.log("listening"));

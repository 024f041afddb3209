/**
 * The ends of the messages whose advice cannot be applied to one node's configuration, by the
 * reason why following it is safe.
 */
export const reviewedAdvice: Readonly<Record<string, readonly string[]>> = {
  'It supplies a missing credential.': [
    'so each node needs a certificate; set ssl.keystore.location',
    '${secret}, or set ssl.keystore.location',
    'set ssl.key.password',
    'its private key is missing; set ssl.keystore.key',
    'its certificate is missing; set ssl.keystore.certificate.chain',
    'configure a key store on the client',
    'or in ssl.certificate.location with ssl.key.location.',
    'Set it, or set ${option} in sasl.jaas.config.',
    'or set sasl.username and sasl.password.',
    '${principalClaim}="NAME" in sasl.jaas.config.',
    'remove it to use a token command.',
    'or list the ACLs in initial.acls on the brokers.',
    'or a file: URL in sasl.oauthbearer.token.endpoint.url.',
    "which is not supported; use Kafka's built-in classes.",
  ],
  'It makes a client or a peer meet the existing requirements.': [
    'use the same values on all nodes',
    'or set the same node.link.secret on all nodes',
    'for a staged migration, see docs/security/inter-node-authentication.md',
    'this port requires TLS (http.ssl.enable); use https://',
    "set the client's security.protocol to SSL or SASL_SSL",
    'Set security.protocol to SSL or SASL_SSL.',
    'and sasl.jaas.config.',
    "Set sasl.mechanism to an enabled mechanism: ${printable(mechanisms.join(', '))}.",
    'a TLS proxy, or a tunnel to localhost.',
  ],
  'It only adds a restriction.': [
    'Set node.link.security=require once no link is in plaintext.',
    'Remove it when every node has node.link.secret.',
    'use SSL or SASL_SSL on the controller listener',
    'restrict the inter-broker listener to the controller CA, or use node.link.secret',
    'so ACLs have no effect. Set authorizer.class.name.',
    'has no authorizer. Set authorizer.class.name on its nodes.',
    "Set authorizer.class.name there, or pass --exclude 'acl:*' to trimaran mirror run.",
  ],
  'It replaces a restriction before it removes it.': [
    'ACLs with KAFKA_* variables, and only then remove the redpanda command, variables and files',
    'the certificates to accept, and only then remove this property.',
  ],
  'It admits an identity that the operator chooses, which is the purpose of the setting.': [
    "if it is a node's certificate, give it a subject, or add DNS:NAME to node.link.principals",
    'or to super.users if node.link.principals is not set',
    'list them in node.link.principals as DNS:NAME;DNS:NAME',
    'add a rule, or DEFAULT, to ssl.principal.mapping.rules',
    'set http.token, and configure Prometheus to send it',
    'set http.token on it, and send that',
    'Add its CA certificate to ssl.truststore.location or ssl.ca.location.',
  ],
  'It names a confirmation flag, after the consequence that the flag confirms.': [
    'could read the restored topics. Set authorizer.class.name, or add --allow-no-authorizer.',
    'if every client of this node should have full access',
    'could read the imported topics. Set authorizer.class.name, or add --allow-no-authorizer.',
  ],
  'It is not about a security setting.': [
    '${itemName}. Remove some first.',
    'configure the node with KAFKA_LISTENERS and the other KAFKA_* variables',
  ],
}

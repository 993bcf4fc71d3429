# Maps the issuer's roles and clients to scopes and areas. See docs/operations/identity.md.
issuers:
  - preset: keycloak
    roles:
      credit-operator: { scopes: [orders:read, orders:write], areas: [CRD01] }
    clients:
      credit-system: { scopes: [orders:read, orders:write], areas: [CRD01] }

# Alert routing. Every matching route notifies its receiver. See docs/operations/monitoring.md.
receivers:
  renata:
    name: Renata Prado
    addresses:
      - email: renata.prado@banco.example
  jorge:
    name: Jorge Lima
    addresses:
      - email: jorge.lima@banco.example
  plantao: { start: 2026-01-05, days: 7, people: [renata, jorge] }
  gerencia:
    name: Gerência de Operações
    addresses:
      - email: operacoes.gerencia@banco.example
routes:
  - match: { severity: critical }
    tell: plantao
    repeat: 1h
    escalate: { after: 15m, to: gerencia }
  - match: { severity: warning }
    tell: plantao
    repeat: 12h
inhibit:
  # A database outage causes these alerts too, so suppress them.
  - by: { name: DatabaseAway }
    match: { type: [application, business] }

areas:
  - id: JUR01
    name: Jurídico
companies:
  - cnpj: 11.222.333/0001-81
    name: Padaria Aurora Ltda
    people:
      - { cpf: 900.000.301-63, name: Helena Prado, email: helena@aurora.example, role: diretor, from: 2025-05-01, until: 2099-04-30 }
      - { cpf: 900.000.302-44, name: Otávio Lins, email: otavio@aurora.example, role: diretor }
      - { cpf: 900.000.303-25, name: Rita Sales, email: rita@aurora.example, role: procurador, until: 2099-12-31 }
    rules:
      - { power: "*", upTo: "50000.00", signers: [{ diretor: 1 }] }
      - { power: "*", signers: [{ diretor: 2 }, { diretor: 1, procurador: 1 }, { procurador: 2 }] }
      - { power: [sign_guarantee, sell_real_estate, encumber_real_estate], forbid: true }

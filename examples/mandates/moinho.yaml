# Helena administers the company. Real estate also needs Rita, a partner who does not.
areas:
  - { id: JUR01, name: Jurídico }
companies:
  - cnpj: 11.555.888/0001-45
    name: Moinho Boa Vista Ltda
    people:
      - { cpf: 900.000.301-63, name: Helena Prado, email: helena@moinho.example, role: sócio-administrador }
      - { cpf: 900.000.303-25, name: Rita Sales, email: rita@moinho.example, role: sócio }
    rules:
      - { power: "*", allow: [{ administrador: 1 }] }
      - { power: [sell_real_estate, encumber_real_estate], require: [{ sócio: all }] }
      - { power: sign_guarantee, forbid: true }
people:
  - { cpf: 900.000.301-63, name: Helena Prado, email: helena@moinho.example, born: 1975-03-02, maritalStatus: single }

import { addDays, type Day } from '../apis/calendar.ts';
import { cpfOf } from '../documents.ts';
import { random } from '../random.ts';

const count = 6_000;

/** One synthetic customer's rows in four systems, each of which writes the CPF in its own way. */
const customerOf = (number: number, today: Day) => {
  const draw = random(7_919 * number + 1);
  const cpf = cpfOf(1_000_000 + 1_237 * number);
  const punctuated = cpf.replace(/(...)(...)(...)(..)/, '$1.$2.$3-$4');
  const [conduct, arrears, income] = [draw.int(-100, 100), draw.int(0, 4), draw.int(15, 120) * 100];
  const share = draw.int(5, 45);
  const isBad = draw.chance(
    1 / (1 + Math.exp(2.6 + conduct / 70 - 0.45 * arrears + (income - 6_000) / 5_000 - (share - 25) / 20)),
  );
  const applied = addDays(today, -draw.int(200, 560));
  // Each customer has data for two dates: the day of the loan application and today.
  const days = [applied, today];
  const report = (day: Day, score: number) => ({
    cpf,
    data_referencia: addDays(day, -20),
    recebido_em: addDays(day, -15),
    pontuacao: score,
  });
  return {
    application: {
      id: number,
      cpf,
      criada_em: `${applied}T14:30:00-03:00`,
      comprometimento: share,
      inadimplente: isBad,
    },
    bureau: [
      ...days.map((day) => report(day, 600 + 2 * conduct + draw.int(-30, 30))),
      // This credit bureau report is backdated to just before the loan application but arrived after the
      // customer defaulted, so using it would leak the outcome.
      { ...report(addDays(applied, 15), isBad ? 200 : 700), recebido_em: addDays(applied, 120) },
    ],
    events: days.flatMap((day) =>
      Array.from({ length: arrears + 1 }, (_, at) => ({
        cpf: punctuated,
        ocorrido_em: `${addDays(day, -draw.int(1, 150))}T12:00:00Z`,
        tipo: at < arrears ? 'atraso' : 'pagamento',
      })),
    ),
    // The CPF has lost its leading zeros, as it would in a spreadsheet.
    payroll: days.map((day) => ({ documento: Number(cpf), enviado_em: addDays(day, -10), salario: income })),
  };
};

/** Generates the synthetic customers for `examples/features`, with their data as of `today`. */
export const sandboxCustomers = (today: Day) =>
  Array.from({ length: count }, (_, number) => customerOf(number + 1, today));

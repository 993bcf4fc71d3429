export { hasDatabase, type OpenedDatabase, openDatabase } from './database/open-database.ts';
export { afterBid, type Instalment, instalmentsOf, newDebt, sumOf, type Terms } from './instalments.ts';
export { membersColumn, searchMembers } from './members.ts';
export { type IndexMonth, yearlyChange } from './plans.ts';

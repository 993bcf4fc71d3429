-- Whether each report of a schedule covers the previous calendar month or week. If not, it covers `dias` days, or all.
ALTER TABLE relatorios_programados ADD COLUMN cobre_anterior boolean NOT NULL DEFAULT false;

-- The portal stored 30 days for a monthly report.
UPDATE relatorios_programados SET cobre_anterior = true, dias = NULL WHERE cada = 'month' AND dias = 30;

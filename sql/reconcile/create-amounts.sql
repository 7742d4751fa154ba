-- Creates the temporary tables in which a consumer's amounts are compared. "names" has the values of the columns that name a group.
SET work_mem = '64MB';
SET timezone = 'UTC';
-- A policy that would hide rows causes an error instead.
SET row_security = off;

-- A row for each total of each row of both statements.
CREATE TEMPORARY TABLE twinbox_amount (names text[] COLLATE "C", total int, bigquery numeric, postgres numeric, watermark timestamptz);

CREATE TEMPORARY TABLE twinbox_difference (pair text, names text[] COLLATE "C", total int, bigquery numeric, postgres numeric);

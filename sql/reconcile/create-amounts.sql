-- Creates the temporary tables for comparing a consumer's amounts. The column "names" holds the values of the grouping columns.
SET work_mem = '64MB';
SET timezone = 'UTC';
-- Raise an error if a row-level security policy would hide rows from the totals.
SET row_security = off;

-- Holds the amounts that `reconcile` compares. The column "bigquery" is the expected amount, even if the source is PostgreSQL.
CREATE TEMPORARY TABLE twinbox_amount (names text[] COLLATE "C", total int, bigquery numeric, postgres numeric, watermark timestamptz, first_watermark timestamptz);

CREATE TEMPORARY TABLE twinbox_unequal (names text[] COLLATE "C", hash bigint, since timestamptz, first_watermark timestamptz, state text);

CREATE TEMPORARY TABLE twinbox_difference (pair text, is_left_out boolean, names text[] COLLATE "C", total int, bigquery numeric, postgres numeric);

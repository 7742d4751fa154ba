-- Has PostgreSQL plan again when the tables of stored messages have grown. V16__inbox_statistics.sql has the function.
SELECT inbox_analyze()

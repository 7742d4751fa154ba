-- Keeps the keys of a batch in the consumer's database, for count-calls.sql.
INSERT INTO history_key
SELECT jsonb_array_elements_text(CAST(:keys AS jsonb)), :is_published

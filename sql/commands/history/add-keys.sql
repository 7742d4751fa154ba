-- Saves the message keys of a batch in a temporary table in the consumer's database, where count-calls.sql reads them.
INSERT INTO history_key
SELECT jsonb_array_elements_text(CAST(:keys AS jsonb)), :is_published

-- Thousands of messages may wait behind one dead letter. From such statistics, PostgreSQL would expect to find any ordering key in the
-- first rows of the table, and would read all of it for each message of another key.
ALTER TABLE transactional_inbox_dead_letter ALTER ordering_key SET (n_distinct = -1);

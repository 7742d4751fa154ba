-- Updates the planner's statistics if the tables of stored messages have grown. The function is in sql/functions/inbox.sql.
SELECT inbox_analyze()

-- Each mail of the first two orders schedules the next reminder, whose number is higher by 1000.
SELECT CASE WHEN mail % 1000 <= 2 AND days IS NOT NULL
            THEN outbox_schedule('receipts', jsonb_build_object('order', mail + 1000), event_key => 'reminder-' || mail + 1000,
                                 due_at => now() + days * interval '1 day') END
FROM simulation.handle('mail', :#order) AS mail
LEFT JOIN simulation.reminder ON position = mail / 1000 + 1

-- Records that an event has been applied.
INSERT INTO event_audit (type) VALUES (:#${header.type})

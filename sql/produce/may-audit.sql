-- Returns whether this user may write to the audit trail. The role twinbox_produce may not.
SELECT has_function_privilege('twinbox_audit_add(text, text, text[])', 'EXECUTE')

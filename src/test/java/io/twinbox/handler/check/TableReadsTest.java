package io.twinbox.handler.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.twinbox.handler.parameters.SqlParameters;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TableReadsTest {
  private static boolean isUnlocked(String handler) {
    return TableReads.areUnlocked(
        List.of(SqlParameters.of(handler, '#').code().split(" THEN_RUN ")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT balance FROM account WHERE id = :#id THEN_RUN UPDATE account SET balance = :#sum",
        "select 1 from\n\"My Schema\".\"Account\"",
        "INSERT INTO booking SELECT :#room WHERE NOT EXISTS (SELECT FROM booking WHERE room = :#room)",
        "INSERT INTO invoice VALUES ((SELECT coalesce(max(n), 0) + 1 FROM ONLY invoice))",
        "INSERT INTO line SELECT l.* FROM jsonb_to_recordset(:#lines) AS l (sku text), price AS p",
        "INSERT INTO line SELECT * FROM (unnest(:#skus) AS sku JOIN price USING (sku))",
        "WITH old AS (TABLE account) UPDATE account SET balance = old.balance FROM old",
        "WITH price AS (SELECT * FROM price) INSERT INTO line SELECT * FROM price",
        "SELECT paid FROM \"order\" WHERE id = 1 THEN_RUN UPDATE \"order\" SET paid = :#sum",
        "SELECT 1 FROM \"Group Member\"",
        "SELECT \"for update\" FROM übersicht",
        "DELETE FROM cart USING paid WHERE cart.id = paid.id",
        "MERGE INTO account USING fee ON true WHEN MATCHED THEN DELETE",
        "MERGE INTO a USING (SELECT 1 AS id) AS s ON a.id = s.id WHEN NOT MATCHED THEN INSERT VALUES (1)",
        "UPDATE public.plan SET ended = now() WHERE ended IS NULL THEN_RUN INSERT INTO plan VALUES (1)",
        "UPDATE a SET n = 1 THEN_RUN SELECT sum(n), 'FOR UPDATE' FROM a -- LOCK"
      })
  void aHandlerThatReadsATableWithoutALockIsFound(String handler) {
    assertThat(isUnlocked(handler)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "INSERT INTO b VALUES (:#id, 1) ON CONFLICT (id) DO UPDATE SET n = b.n + excluded.n, m = 1 RETURNING n, m",
        "UPDATE a SET n = extract(year FROM day), s = trim(BOTH FROM s) WHERE n IS DISTINCT FROM m",
        "DELETE FROM cart WHERE id = :#${body[from]} -- SELECT FROM cart",
        "INSERT INTO line SELECT sku, n FROM jsonb_to_recordset(:#lines) AS l (sku text, n int), LATERAL unnest(ARRAY[a, b]) AS u ORDER BY sku, n",
        "INSERT INTO paid SELECT r ->> 'id' FROM CAST(:#${variable.response} AS jsonb) AS r ON CONFLICT (id) DO UPDATE SET a = 1, b = 2",
        "WITH next AS (UPDATE counter SET n = n + 1 RETURNING n) INSERT INTO invoice SELECT n FROM next",
        "MERGE INTO a USING (SELECT 1 AS id) AS s ON a.id = s.id WHEN MATCHED THEN UPDATE SET n = 1, m = 2",
        "INSERT INTO a VALUES (1) ON CONFLICT DO NOTHING THEN_RUN UPDATE a SET n = n + 1 THEN_RUN INSERT INTO b VALUES (1)",
        "SELECT book(:#id, 'from account')",
        "SELECT 1 FROM hotel FOR NO KEY UPDATE THEN_RUN SELECT count(*) FROM booking",
        "SELECT pg_advisory_xact_lock(:#id) THEN_RUN SELECT balance FROM account",
        "LOCK TABLE account; SELECT balance FROM account"
      })
  void aHandlerThatOnlyWritesOrTakesALockIsNot(String handler) {
    assertThat(isUnlocked(handler)).isFalse();
  }
}

package io.twinbox.command.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TotalsQueryTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          SELECT id, SUM(a) AS total, MAX(at) AS watermark FROM t GROUP BY 1                | MIN(at)
          SELECT max(IFNULL(a, b)) watermark, id FROM t GROUP BY id                         | MIN(IFNULL(a, b))
          WITH r AS (SELECT * FROM t) SELECT id, a AS total, at AS watermark FROM r         | at
          ~FROM t |> AGGREGATE SUM(a) AS total, MAX(at) AS watermark GROUP BY id~           | MIN(at)
          SELECT MAX(at) AS watermark, id FROM t GROUP BY 2                                 |
          SELECT id, TIMESTAMP(MAX(day)) AS watermark FROM t GROUP BY id                    |
          SELECT id, last AS watermark FROM (SELECT id, MAX(at) AS last FROM t GROUP BY id) |
          SELECT id, MAX(at) AS watermark FROM t GROUP BY id UNION ALL SELECT id, at FROM u |
          SELECT id, SUM(a) AS total FROM t GROUP BY id                                     |
          """)
  void aGroupsOldestRowIsSelectedOnlyWhereThatIsExact(String sql, String first) {
    String added = first + " AS " + TotalsQuery.FIRST_WATERMARK + ", ";

    String edited = new TotalsQuery(sql).withFirstWatermark();

    assertThat(edited.replace(added, "")).isEqualTo(sql);
    assertThat(edited.contains(added)).isEqualTo(first != null);
  }
}

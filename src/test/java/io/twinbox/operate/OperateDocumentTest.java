package io.twinbox.operate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.springframework.mock.env.MockEnvironment;

class OperateDocumentTest {

  @Test
  void theDocsListEveryMetricWithItsDescription() throws IOException {
    String document = Files.readString(Path.of("docs/reference.md"));
    MockEnvironment noTopic = new MockEnvironment().withProperty("twinbox.topic-dir", "none");
    for (SqlFile metric : SqlFile.readAll("metric", noTopic)) {
      for (SqlFile.Field column : metric.fields()) {
        assertThat(document)
            .contains(
                "| `twinbox_%s_%s` | %s |"
                    .formatted(metric.name(), column.name(), column.description()));
      }
    }
  }
}

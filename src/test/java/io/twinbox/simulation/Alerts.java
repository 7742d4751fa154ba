package io.twinbox.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.search.Search;
import io.twinbox.deploy.Programs;
import io.twinbox.simulation.Project.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.Yaml;

/** Collects a project's metrics, and checks with promtool when the real alert rules fire. */
final class Alerts {
  private static final int SECONDS = 45 * 60;

  /** Payloads that are deleted late are among the alerts that the path does not cover. */
  private static final String FIRING =
      "(count(ALERTS{alertstate='firing', alertname!='TwinboxRetentionDelayed'}) or vector(0)) > bool 0";

  private final List<Object> tests = new ArrayList<>();

  /** Expects that an alert fires, or that none does, if the metrics stay as they are now. */
  void expect(Project project, boolean fires) {
    List<Object> series = new ArrayList<>();
    for (Part part : project.running(Part.class)) {
      Project.call(part, "io.twinbox.operate.SqlMetrics", "update");
      for (Gauge gauge :
          Search.in(part.pod.beans.getBean(MeterRegistry.class))
              .name(it -> it.startsWith("twinbox."))
              .gauges()) {
        String name = gauge.getId().getName().replace('.', '_');
        String labels =
            gauge.getId().getTags().stream()
                .map(it -> "%s='%s',".formatted(it.getKey(), it.getValue()))
                .collect(Collectors.joining());
        // The clock of promtool begins in 1970.
        long shift = name.contains("timestamp") ? project.now.getEpochSecond() - SECONDS : 0;
        series.add(
            Map.of(
                "series",
                "%s{%sfolder='%s'}".formatted(name, labels, part.name),
                "values",
                ((long) gauge.value() - shift) + "+0x50"));
      }
    }
    Object result =
        Map.of(
            "expr",
            FIRING,
            "eval_time",
            SECONDS + "s",
            "exp_samples",
            List.of(Map.of("labels", "{}", "value", fires ? 1 : 0)));
    tests.add(
        Map.of(
            "name",
            "At " + project.now,
            "interval",
            "1m",
            "input_series",
            series,
            "promql_expr_test",
            List.of(result)));
  }

  void verify(Path dir) throws IOException {
    assumeTrue(Programs.isInstalled("promtool"), "promtool is not installed");
    Files.copy(Path.of("k8s/alerts/prometheus.rules.yaml"), dir.resolve("rules.yaml"));
    Files.writeString(
        dir.resolve("test.yaml"),
        new Yaml()
            .dump(
                Map.of(
                    "rule_files",
                    List.of("rules.yaml"),
                    "evaluation_interval",
                    "5m",
                    "tests",
                    tests)));
    Process promtool =
        new ProcessBuilder("promtool", "test", "rules", "test.yaml")
            .directory(dir.toFile())
            .redirectErrorStream(true)
            .start();
    assertThat(new String(promtool.getInputStream().readAllBytes(), UTF_8))
        .as("The alerts agree with the path")
        .contains("SUCCESS");
  }
}

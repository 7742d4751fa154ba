package io.twinbox.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.twinbox.check.DeployedSchedule;
import io.twinbox.config.Schedule;
import io.twinbox.dev.deploy.Deployment;
import io.twinbox.dev.deploy.Templates;
import io.twinbox.project.Project;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DeployedScheduleTest {

  private static final String OWN_PATCH =
      """
      patches:
        - target: {kind: CronJob}
          patch: '- {op: replace, path: /spec/schedule, value: "5 * * * *"}'
      """;

  @TempDir private Path project;

  @Test
  void theScheduleSettingOverridesTheCronJobScheduleInAUsersKustomizePatch() throws IOException {
    Templates templates =
        new Templates(project, "orders", null, new PrintWriter(Writer.nullWriter()));
    templates.writeTopic();
    templates.writeQuery();
    Deployment deployment = new Deployment(templates);
    deployment.create(false, null, "europe-west1");
    deployment.addTopic();
    deployment.addQuery();
    Path overlay = templates.topicDir().resolve("kustomization.yaml");
    String before = Files.readString(overlay) + OWN_PATCH;
    Files.writeString(overlay, before);

    assertThat(fix("on-demand").path("suspend").asBoolean()).isTrue();
    assertThat(fix("*/10 4,16 * * * Europe/Amsterdam").toString())
        .contains("\"schedule\":\"*/10 4,16 * * *\"", "\"timeZone\":\"Europe/Amsterdam\"")
        .doesNotContain("suspend");
    assertThat(fix("").path("schedule").asText()).isEqualTo("5 * * * *");
    assertThat(overlay).hasContent(before);
  }

  private JsonNode fix(String schedule) throws IOException {
    Path topic = project.resolve("topics/orders");
    Files.writeString(topic.resolve("topic.properties"), Schedule.SETTING + "=" + schedule);
    assertThat(DeployedSchedule.check(Project.in(List.of(topic)), topic, null)).hasSize(1);
    DeployedSchedule.check(Project.in(List.of(topic)), topic, change -> {});
    assertThat(DeployedSchedule.check(Project.in(List.of(topic)), topic, null)).isEmpty();
    return Rendered.from(project.resolve("deploy")).get("CronJob", "orders-produce").get("spec");
  }
}

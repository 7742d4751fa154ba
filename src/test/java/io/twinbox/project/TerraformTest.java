package io.twinbox.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TerraformTest {

  @TempDir Path dir;

  @Test
  void stringsAndCommentsDoNotHideOrAddAValue() throws IOException {
    Path file =
        Files.writeString(
            dir.resolve("main.tf"),
            """
            module "twinbox" {
              consumers = {
                # mail = { retention_days = 1 }
                "ledger" = {
                  region = "${var.region}"  // }
                  note   = "retention_days = 2 } # https://example.com"
                  labels = { team = "a" }
                  /* retention_days = 3
                  } */
                  retention_days = 31
                  datasets = ["shop", # "old"
                    "other.shop"]
                }
                mail = { datasets = var.datasets, /* retention_days = 4 */ }
              }
            }
            """);
    Terraform ledger = Terraform.read(file).entry("ledger").orElseThrow();
    Terraform mail = Terraform.read(file).entry("mail").orElseThrow();

    assertThat(ledger.text("retention_days")).isEqualTo("31");
    assertThat(ledger.get("datasets").flatMap(Terraform::strings))
        .contains(List.of("shop", "other.shop"));
    assertThat(mail.get("retention_days")).isEmpty();
    assertThat(mail.get("datasets").orElseThrow().strings()).isEmpty();
    assertThat(mail.line()).isEqualTo(14);
  }
}

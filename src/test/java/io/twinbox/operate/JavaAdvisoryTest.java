package io.twinbox.operate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JavaAdvisoryTest {

  @ParameterizedTest
  @CsvSource({
    "25.0.5+9-LTS, , , true",
    "25.0.5.1+2-LTS, , , false",
    "25.0.5.1.2+1, , , false",
    "25.0.6+7, , , false",
    "26.0.2+10, , , true",
    "27.0.1+8, , , true",
    "28+30, , , false",
    "25.0.5+9, -XX:-UseBASE64Intrinsics, , false",
    "25.0.5+9, , 127.0.0.1, false",
    "25.0.5+9, , ::1, false",
    "25.0.5+9, , 0.0.0.0, true"
  })
  void aJavaWithoutTheFixIsExposedBeyondLoopbackUnlessItHasTheOption(
      String version, String option, String address, boolean isExposed) {
    assertThat(
            JavaAdvisory.isExposed(
                Runtime.Version.parse(version),
                option == null ? List.of() : List.of(option),
                address == null ? null : InetAddresses.forString(address)))
        .isEqualTo(isExposed);
  }

  @Test
  void theImageAndTheArchiveStartJavaWithTheOption() {
    assertThat(Path.of("Dockerfile"))
        .content(UTF_8)
        .containsPattern("JDK_JAVA_OPTIONS=\".* " + JavaAdvisory.WORKAROUND);
    assertThat(Path.of("src/dev/bin/twinbox"))
        .content(UTF_8)
        .contains("set -- " + JavaAdvisory.WORKAROUND);
  }
}

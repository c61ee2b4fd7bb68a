package io.paceline.sidecar.options;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonLogOptionTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          agent --zork --bind --log-format json      | ''   | true
          agent --log-format=JSON --config /missing  | ''   | true
          agent --config                             | json | true
          agent --log-format text                    | json | false
          agent --log-format xml                     | ''   | false
          agent --config /missing                    | ''   | false
          """)
  void the_format_is_known_although_other_options_are_invalid(
      String line, String variable, boolean isJson) {
    Map<String, String> environment = Map.of("PACELINE_LOG_FORMAT", variable);

    assertThat(OptionSources.asksForJsonLog(List.of(line.split(" ")), environment))
        .isEqualTo(isJson);
  }
}

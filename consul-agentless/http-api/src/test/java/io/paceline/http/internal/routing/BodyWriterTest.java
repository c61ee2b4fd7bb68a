package io.paceline.http.internal.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.testing.Promise;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BodyWriterTest {
  @Test
  void a_chunk_does_not_end_within_a_character() {
    String text = "a" + "😀".repeat(20_000);
    BodyWriter writer = new BodyWriter(80_001);
    text.chars().forEach(writer::write);
    assertThat(writer.body()).isEqualTo(Bytes.utf8(text));
  }

  @Test
  @Promise("L8")
  void a_response_beyond_the_limit_is_rejected_before_it_is_built() {
    HttpCall call = HttpCall.of("GET", "/", "", Map.of(), Bytes.EMPTY);
    List<String> terabytes = Collections.nCopies(Integer.MAX_VALUE, "x".repeat(1_000));
    assertThatThrownBy(() -> HttpReply.json(call, terabytes, 100_000))
        .isInstanceOfSatisfying(
            HttpProblem.class, problem -> assertThat(problem.reply().status()).isEqualTo(503));
  }
}

package io.paceline.common.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.testing.Promise;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReloadingFileTest {
  private String content = "1";
  private long nowNanos;
  private int reads;

  private ReloadingFile<Integer> follow() throws IOException {
    return new ReloadingFile<>(
        "the number",
        () -> {
          reads++;
          return content;
        },
        ReloadingFileTest::parse,
        () -> nowNanos);
  }

  private static Integer parse(String text) throws IOException {
    if (text.isEmpty()) {
      throw new IOException("it is empty");
    }
    return Integer.valueOf(text);
  }

  @Test
  @Promise("T5")
  void change_is_seen_after_a_second_and_the_file_is_not_read_more_often() throws IOException {
    ReloadingFile<Integer> file = follow();
    content = "2";
    assertThat(file.get()).isEqualTo(1);

    nowNanos += 1_000_000_000;
    assertThat(List.of(file.get(), file.get())).containsOnly(2);
    assertThat(reads).isEqualTo(2);
  }

  @Test
  void files_that_are_being_replaced_at_the_start_are_read_again() throws IOException {
    Iterator<String> reads = List.of("new key, old certificate", "new").iterator();
    ReloadingFile.Parser<String, String> matching =
        pair -> {
          if (pair.contains("old")) {
            throw new IOException("not a pair");
          }
          return pair;
        };

    assertThat(new ReloadingFile<>("files", reads::next, matching, () -> 0).get()).isEqualTo("new");
  }

  @Test
  @Promise("T5")
  void invalid_content_keeps_the_last_value_and_every_reload_reports_it() throws IOException {
    ReloadingFile<Integer> file = follow();
    content = "";
    assertThat(List.of(file.reload(), file.reload())).containsOnly(Optional.of("it is empty"));
    assertThat(file.get()).isEqualTo(1);

    content = "3";
    assertThat(file.reload()).isEmpty();
    assertThat(file.get()).isEqualTo(3);
  }

  @Test
  void invalid_content_at_the_start_is_an_error() {
    content = "";
    assertThatThrownBy(this::follow).hasMessage("it is empty");
  }
}

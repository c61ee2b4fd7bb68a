package io.paceline.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Promise;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DisplayTextTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "a b", "größe", "节点", "שלום", "😀", "\\u001b"})
  void ordinary_text_is_shown_as_it_is(String text) {
    assertThat(DisplayText.line(text)).isEqualTo(text);
    assertThat(DisplayText.json(text)).isEqualTo(text);
  }

  @Test
  @Promise("H2")
  void control_format_and_separating_characters_are_replaced() {
    assertThat(DisplayText.line("a\u001b[2J\u0007b\r\nc\td\u007f\u009b"))
        .isEqualTo("a?[2J?b??c?d??");
    assertThat(DisplayText.line("x\u202egnp.exe\u2066\u200f\u200b\ufeff"))
        .isEqualTo("x?gnp.exe????");
    assertThat(DisplayText.line("\u2028\u2029\ud83d \udb40\udc41")).isEqualTo("??? ?");
  }

  @Test
  void text_of_several_lines_keeps_its_line_feeds_and_tabs() {
    assertThat(DisplayText.lines("a\n\tb\r\u001b\u202e")).isEqualTo("a\n\tb???");
  }

  @Test
  @Promise("H2")
  void json_keeps_its_meaning() {
    assertThat(DisplayText.json("{\n\"a\": \"\u202e\u007f\udb40\udc41\"}"))
        .isEqualTo("{\n\"a\": \"\\u202e\\u007f\\udb40\\udc41\"}");
  }

  @Test
  @Promise("T7")
  void excerpt_is_bounded() {
    assertThat(DisplayText.excerpt("a\n" + "x".repeat(1_000))).startsWith("a?xx").hasSize(203);
    assertThat(DisplayText.excerpt("x".repeat(200))).hasSize(200);
  }
}

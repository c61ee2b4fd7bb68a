package io.paceline.sidecar.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

class HclParserTest {
  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '\'',
      textBlock =
          """
      a = 1, b = -1 c = true                   => {a=1 b=-1 c=true}
      a = 0x10 b = 010 c = 8e3                 => {a=0x10 b=010 c=8e3}
      a = "${HOME}/${f("x")}"                  => {a=${HOME}/${f("x")}}
      a = "\\"\\\\\\x41\\101//"                => {a="\\AA//}
      "a"¶{ b.c-d = 1 }                        => {a={b.c-d=1}}
      a "b" c {}                               => {a={b={c={}}}}
      a = {b = 1} a {b = 2} c = [1] c = [2,]   => {a=[{b=1} {b=2}] c=[1 2]}
      a = 1 # x¶/* y¶ */ a = 2 // z            => {a=1 a=2}
      a = <<-E¶  x¶  E¶b = <<E¶ y¶E¶           => {a=x¶ b= y¶}
      {"a": "\\/\\u0041${", "b": [1], "b": []} => {a=/A${ b=[1] b=[]}
      """)
  void values_are_read_as_consul_reads_them(String text, String tree) {
    assertThat(show(parse(text))).isEqualTo(tree);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a {",
        "a = [1",
        "a = \"secret",
        "a = secret",
        "a",
        "}",
        "a = \"\\q\"",
        "/* a",
        "{\"a\": 1 \"b\": 2}",
        "{} {}"
      })
  void an_error_has_its_location_and_not_the_text(String text) {
    assertThatThrownBy(() -> parse("¶" + text))
        .hasMessageStartingWith("a.hcl:2:")
        .hasMessageNotContaining("secret");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a {", "a ", "a = [{"})
  void nesting_is_limited(String level) {
    assertThatThrownBy(() -> parse(level.repeat(50_000))).hasMessageContaining("nesting");
  }

  private static Node parse(String text) {
    return new HclParser(new SourceFile(Path.of("a.hcl")), text.replace("¶", "\r\n")).parse();
  }

  private static String show(Node node) {
    if (node instanceof MappingNode map) {
      return map.getValue().stream()
          .map(entry -> show(entry.getKeyNode()) + "=" + show(entry.getValueNode()))
          .collect(Collectors.joining(" ", "{", "}"));
    }
    return node instanceof SequenceNode list
        ? list.getValue().stream()
            .map(HclParserTest::show)
            .collect(Collectors.joining(" ", "[", "]"))
        : ((ScalarNode) node).getValue().replace('\n', '¶');
  }
}

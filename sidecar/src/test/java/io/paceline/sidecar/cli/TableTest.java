package io.paceline.sidecar.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Help.Ansi;

class TableTest {

  @Test
  void columns_are_as_wide_as_their_widest_cell() {
    Table table = new Table("NAME", "TAGS");
    table.row("a-long-name", "x=1");
    table.row("b", "");
    assertThat(table.toString()).isEqualTo("NAME         TAGS\na-long-name  x=1\nb\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"库存", "カナ", "서울", "ＡＢ", "a，b", "𠮷ab", "🚀ab", "🇩🇪ab", "cafe\u0301", "ｶﾅ±é"})
  void a_cell_is_as_wide_as_a_terminal_shows_it(String fourColumns) {
    Table table = new Table("ID", "NODE");
    table.row(fourColumns, "a");
    assertThat(table.toString()).isEqualTo("ID    NODE\n" + fourColumns + "  a\n");
  }

  @Test
  void text_from_peers_cannot_control_the_terminal() {
    Table table = new Table("NAME");
    table.row("a\u001b[2Jb\nc\u202ed");
    assertThat(table.toString()).isEqualTo("NAME\na?[2Jb?c?d\n");
  }

  @Test
  void only_a_status_that_needs_attention_has_a_colour_and_only_on_a_terminal() {
    Table table = new Table("NAME", "STATUS", "TAGS");
    table.row("failed", "failed", "");
    table.row("b", "alive", "x");
    assertThat(table.text(Ansi.ON))
        .isEqualTo("NAME    STATUS  TAGS\nfailed  \u001b[31mfailed\u001b[39m\nb       alive   x\n");
    assertThat(table.text(Ansi.OFF)).doesNotContain("\u001b");
  }

  @Test
  void a_row_with_the_wrong_number_of_cells_is_rejected() {
    assertThatThrownBy(() -> new Table("A", "B").row("x"))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void members_show_serfs_status_and_suspicion() {
    String json =
        "[{\"Name\":\"a\",\"Addr\":\"::1\",\"Port\":7946,\"Tags\":{\"dc\":\"dc1\",\"x\":\"y\","
            + "\"pl\":\"1\",\"pl_v\":\"0.2.0\"},"
            + "\"Status\":1,\"Suspect\":true},"
            + "{\"Name\":\"b\",\"Addr\":\"10.0.0.2\",\"Port\":1,\"Tags\":{},\"Status\":3}]";
    assertThat(MembersCommand.table(AgentJson.objects(json)))
        .isEqualTo(
            """
            NAME  ADDRESS     STATUS           VERSION  TAGS
            a     [::1]:7946  alive (suspect)  0.2.0    dc=dc1,x=y
            b     10.0.0.2:1  left
            """);
  }

  @Test
  void services_show_meta_as_their_txt_record_does() {
    String json =
        "[{\"Service\":\"web\",\"ID\":\"w1\",\"Member\":\"a\",\"Address\":\"10.0.0.1\","
            + "\"Port\":80,\"Tags\":[\"v1\",\"v2\"],\"Meta\":{\"path\":\"/\",\"tls\":\"\"},"
            + "\"Status\":\"passing\",\"State\":\"passing\"}]";
    assertThat(ServicesCommand.table(AgentJson.objects(json), Set.of()))
        .isEqualTo(
            """
            SERVICE  ID  NODE  ADDRESS      STATUS   DNS  TAGS   META
            web      w1  a     10.0.0.1:80  passing  yes  v1,v2  path=/,tls=
            """);
  }

  @Test
  void member_without_suspicions_has_a_sentence_and_no_table() {
    Overview overview =
        new Overview(
            AgentJson.object("{\"Node\":\"a\",\"WatchingSince\":\"2027-01-08T16:36:30.5Z\"}"));
    assertThat(WhyCommand.ofMember(overview, "web-1", "[]"))
        .isEqualTo(
            "no suspicion of web-1 is known; a has been watching since 2027-01-08T16:36:30Z");
  }
}

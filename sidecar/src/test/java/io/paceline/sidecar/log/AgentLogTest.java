package io.paceline.sidecar.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.testing.CapturedLog;
import io.paceline.testing.Promise;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class AgentLogTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();

  @AfterEach
  void release() {
    AgentLog.setStderr(Level.INFO, LogFormat.TEXT);
  }

  @Test
  void line_has_time_level_class_and_message() {
    logger(Level.INFO).info("joined {} of {}", 1, 2);
    assertThat(log.text())
        .matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z \\[INFO] B joined 1 of 2\n");
  }

  @Test
  void a_whole_second_has_milliseconds_too() {
    LoggingEvent event = new LoggingEvent();
    event.setLoggerName("B");
    event.setTimeStamp(1_000);
    assertThat(LogFormat.TEXT.line(event)).startsWith("1970-01-01T00:00:01.000Z ");
  }

  @Test
  void messages_below_the_threshold_are_not_written() {
    logger(Level.WARN).info("no");
    logger(Level.INFO).debug("no");
    assertThat(log.text()).isEmpty();
    logger(Level.DEBUG).debug("yes");
    assertThat(log.text()).endsWith("[DEBUG] B yes\n");
  }

  @Test
  @Promise("H1")
  void peer_cannot_forge_a_line_by_its_name() {
    logger(Level.INFO).info("member {} joined", "x\n2026 ERROR forged\u001b[2J");
    assertThat(log.text()).hasLineCount(1).endsWith("member x?2026 ERROR forged?[2J joined\n");
    logger(Level.INFO).info("member {} joined", "x\u202egnp.exe");
    assertThat(log.text()).endsWith("member x?gnp.exe joined\n");
  }

  @Test
  void json_format_has_one_object_per_line() {
    Logger logger = logger(Level.INFO);
    AgentLog.setStderr(Level.INFO, LogFormat.JSON);
    logger.error("member {}", "x\ny", new IllegalStateException("why"));
    JsonObject line = JsonParser.parseString(log.text()).getAsJsonObject();
    assertThat(log.text()).hasLineCount(1);
    assertThat(line.get("@level").getAsString()).isEqualTo("error");
    assertThat(line.get("@message").getAsString()).isEqualTo("member x\ny");
    assertThat(line.get("stacktrace").getAsString()).contains("IllegalStateException: why");
  }

  @Test
  void an_exception_is_logged_with_its_stack_trace() {
    logger(Level.INFO).error("broken", new IllegalStateException("why"));
    assertThat(log.text()).contains("[ERROR] B broken\n").contains("IllegalStateException: why");
  }

  @Test
  void trace_cannot_forge_a_line() {
    logger(Level.INFO).error("broken", new IllegalStateException("x\n2026 ERROR\u001b[2J\u202e"));
    assertThat(log.text().lines().skip(1)).allMatch(line -> line.startsWith("\t"));
    assertThat(log.text()).contains("\t2026 ERROR?[2J?").endsWith("\n").doesNotContain("\n\n");
  }

  @Test
  void follower_receives_messages_below_the_stderr_threshold() {
    ListAppender<ILoggingEvent> follower = new ListAppender<>();
    Logger logger = logger(Level.INFO);
    AgentLog.addAppender(follower, Level.DEBUG);
    logger.debug("detail {}", 1);
    logger.trace("no");
    AgentLog.removeAppender(follower);
    assertThat(logger.isDebugEnabled()).isFalse();
    logger.info("afterwards");
    assertThat(messages(follower)).containsExactly("detail 1");
    assertThat(log.text()).hasLineCount(1).endsWith("afterwards\n");
  }

  @Test
  void follower_does_not_receive_messages_below_its_own_level() {
    ListAppender<ILoggingEvent> follower = new ListAppender<>();
    Logger logger = logger(Level.INFO);
    AgentLog.addAppender(follower, Level.WARN);
    logger.info("no");
    logger.warn("yes");
    AgentLog.removeAppender(follower);
    assertThat(messages(follower)).containsExactly("yes");
  }

  @Test
  void no_level_makes_a_library_log_details() {
    ListAppender<ILoggingEvent> follower = new ListAppender<>();
    AgentLog.setStderr(Level.TRACE, LogFormat.TEXT);
    AgentLog.addAppender(follower, Level.TRACE);
    try {
      assertThat(LoggerFactory.getLogger("org.xbill.DNS.Message").isInfoEnabled()).isFalse();
      assertThat(LoggerFactory.getLogger("io.netty.X").isInfoEnabled()).isFalse();
    } finally {
      AgentLog.removeAppender(follower);
    }
  }

  private static Logger logger(Level threshold) {
    AgentLog.setStderr(threshold, LogFormat.TEXT);
    return LoggerFactory.getLogger("io.paceline.B");
  }

  private static List<String> messages(ListAppender<ILoggingEvent> follower) {
    return follower.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }
}

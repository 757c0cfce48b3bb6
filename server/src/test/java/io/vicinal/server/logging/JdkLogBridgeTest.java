package io.vicinal.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class JdkLogBridgeTest {
  @Test
  void passesARecordOnWithItsLevelAndParameters() {
    String name = getClass().getName();
    ListAppender<ILoggingEvent> events = new ListAppender<>();
    events.start();
    Logger logger = (Logger) LoggerFactory.getLogger(name);
    logger.setLevel(ch.qos.logback.classic.Level.WARN);
    logger.addAppender(events);

    JdkLogBridge.install();
    java.util.logging.Logger.getLogger(name).log(Level.WARNING, "no address for {0}", "b");

    assertThat(events.list).map(Object::toString).containsExactly("[WARN] no address for b");
  }
}

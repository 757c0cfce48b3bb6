package io.vicinal.server.logging;

import java.util.Objects;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives what gRPC logs through the JDK the node's format and levels. */
final class JdkLogBridge extends Handler {
  private final SimpleFormatter messages = new SimpleFormatter();

  /** In place of the JDK's own handler, which prints several lines for each record. */
  static void install() {
    LogManager.getLogManager().reset();
    LogManager.getLogManager().getLogger("").addHandler(new JdkLogBridge());
  }

  @Override
  public void publish(LogRecord record) {
    Logger logger = LoggerFactory.getLogger(Objects.toString(record.getLoggerName(), "jdk"));
    String message = messages.formatMessage(record);
    if (record.getLevel().equals(Level.SEVERE)) {
      logger.error(message, record.getThrown());
    } else if (record.getLevel().equals(Level.WARNING)) {
      logger.warn(message, record.getThrown());
    } else {
      logger.info(message, record.getThrown());
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}

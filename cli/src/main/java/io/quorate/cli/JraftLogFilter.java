package io.quorate.cli;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/**
 * Drops the error that jraft logs when a leader steps down before its membership entry is
 * committed. Each term begins with such an entry, so this is ordinary while servers stop. Public
 * only because Logback creates it. Thread-safe.
 */
public final class JraftLogFilter extends Filter<ILoggingEvent> {
  @Override
  public FilterReply decide(ILoggingEvent event) {
    String message = String.valueOf(event.getFormattedMessage());
    return message.startsWith("Fail to run ConfigurationChangeDone")
            && message.contains("Leader stepped down")
        ? FilterReply.DENY
        : FilterReply.NEUTRAL;
  }
}

package io.quorate.store.serve;

import io.quorate.auth.Principal;
import io.quorate.namespace.Selection;
import io.quorate.store.RequestLogConfig;
import java.util.Locale;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each write of users with its keys and its result, if that is configured. Thread-safe. */
public final class DataAudit {
  private static final Logger LOG = LoggerFactory.getLogger("io.quorate.audit");

  private final boolean enabled;
  private final Consumer<String> log;

  DataAudit(boolean enabled, Consumer<String> log) {
    this.enabled = enabled;
    this.log = log;
  }

  /** A log with the name of PD's audit log. */
  public static DataAudit of(RequestLogConfig config) {
    return new DataAudit(config.writes(), LOG::info);
  }

  /** The way to the regions for the requests of one caller. */
  RegionDispatch of(Principal principal, RegionDispatch regions) {
    if (!enabled) {
      return regions;
    }
    String namespace = Selection.current().logFields();
    return (envelope, request, sink) -> {
      if (!RequestText.isWrite(request)) {
        regions.handle(envelope, request, sink);
        return;
      }
      String user = principal.kind() == Principal.Kind.USER
          ? principal.name()
          : "(" + principal.kind().name().toLowerCase(Locale.ROOT) + ")";
      regions.handle(envelope, request, response -> {
        log.accept("user=" + user + " " + RequestText.of(request) + " result="
            + RequestText.result(response) + namespace);
        sink.accept(response);
      });
    };
  }
}

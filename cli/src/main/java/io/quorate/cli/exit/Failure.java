package io.quorate.cli.exit;

import io.quorate.auth.AuthError;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateException;
import io.quorate.client.RefusedException;
import io.quorate.client.backup.BackupException;
import io.quorate.client.changes.ChangeSinkException;
import io.quorate.client.placement.PlacementException;
import io.quorate.client.recipe.LostException;
import io.quorate.concurrent.Futures;
import io.quorate.datamove.etcd.EtcdUnavailableException;
import io.quorate.datamove.storage.StorageException;
import io.quorate.embedded.NotServingException;
import io.quorate.placement.node.PlacementStartException;
import io.quorate.proto.PlacementError;
import io.quorate.store.StoreStartException;
import java.io.UncheckedIOException;
import picocli.CommandLine.TypeConversionException;

/**
 * Message and exit code of a failed command. Pure.
 *
 * @param message one line
 * @param exitCode see {@link ExitCode}
 */
public record Failure(String message, int exitCode) {
  /** Removes the name with which servers mark their own errors, since the command prints it too. */
  public Failure {
    message = message.replaceFirst("^(quorate: )+", "");
  }

  public static Failure of(Throwable thrown) {
    Throwable cause = Futures.cause(thrown);
    if (cause instanceof CommandFailedException ended) {
      return ended.failure();
    }
    String message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
    if (cause instanceof IllegalArgumentException || cause instanceof TypeConversionException) {
      return new Failure(message, ExitCode.USAGE);
    }
    if (cause instanceof StoreStartException
        || cause instanceof PlacementStartException
        || cause instanceof NotServingException) {
      return new Failure(message, ExitCode.NOT_STARTED);
    }
    if (cause instanceof OutcomeUnknownException) {
      return new Failure(message, ExitCode.UNKNOWN);
    }
    if (message.contains(AuthError.AUTH_FAILED.text())) {
      return new Failure(
          "wrong user name or password (" + AuthError.AUTH_FAILED.text() + ")", ExitCode.REFUSED);
    }
    if (cause instanceof RefusedException
        || cause instanceof BackupException
        || cause instanceof ChangeSinkException
        || cause instanceof StorageException) {
      return new Failure(message, ExitCode.REFUSED);
    }
    if (cause instanceof PlacementException pd
        && (pd.code() == PlacementError.Code.INVALID
            || pd.code() == PlacementError.Code.STALE
            || pd.code() == PlacementError.Code.COMPACTED
            || pd.code() == PlacementError.Code.FUTURE_REVISION
            || pd.code() == PlacementError.Code.UNKNOWN_STORE)) {
      return new Failure(message, ExitCode.REFUSED);
    }
    if (cause instanceof QuorateException
        || cause instanceof PlacementException
        || cause instanceof EtcdUnavailableException) {
      return new Failure(message, ExitCode.UNAVAILABLE);
    }
    if (cause instanceof LostException) {
      return new Failure(message, ExitCode.NO);
    }
    if (cause instanceof UncheckedIOException) {
      return new Failure(message, ExitCode.FAILED);
    }
    return new Failure("unexpected: " + cause, ExitCode.FAILED);
  }

  /** Returns the failure of a request that changes the state of the placement drivers. */
  public static Failure ofChange(Throwable thrown) {
    return Futures.cause(thrown) instanceof PlacementException pd && pd.isOutcomeUnknown()
        ? new Failure(pd.getMessage() + "; the change may have been made", ExitCode.UNKNOWN)
        : of(thrown);
  }

  /**
   * Returns the failure of a command that starts processes or opens their files, where a local file
   * prevents the start.
   */
  public static Failure ofStart(Throwable thrown) {
    Failure failure = of(thrown);
    return Futures.cause(thrown) instanceof UncheckedIOException
        ? new Failure(failure.message(), ExitCode.NOT_STARTED)
        : failure;
  }

  /**
   * Returns this failure for a command that has begun to write, with no code that promises the
   * opposite.
   *
   * @param state what has been written, and what to do
   */
  public Failure afterWrites(String state) {
    boolean admitsWrites = exitCode == ExitCode.UNKNOWN
        || exitCode == ExitCode.OUTPUT_FAILED
        || exitCode == ExitCode.FAILED;
    return message.endsWith(state)
        ? this
        : new Failure(message + "; " + state, admitsWrites ? exitCode : ExitCode.PARTIAL);
  }
}

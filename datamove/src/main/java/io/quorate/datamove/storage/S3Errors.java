package io.quorate.datamove.storage;

import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;

/** Classifies and explains errors of an S3 server. Pure. */
final class S3Errors {
  private static final int MOVED = 301;
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;
  private static final int TIMEOUT = 408;
  private static final int TOO_MANY = 429;
  private static final int SERVER_ERROR = 500;
  private static final int NOT_IMPLEMENTED = 501;
  private static final int BUSY = 503;
  private static final int FULL = 507;

  private S3Errors() {}

  /** Returns whether the server says that an object does not exist. */
  static boolean isMissing(SdkException failure) {
    return failure instanceof AwsServiceException response && code(response).equals("NoSuchKey");
  }

  /** Returns whether the server says that an upload was completed or aborted before. */
  static boolean isUploadGone(SdkException failure) {
    return failure instanceof AwsServiceException response && code(response).equals("NoSuchUpload");
  }

  /** Returns whether the same request can succeed later without a change by the operator. */
  static boolean isTemporary(SdkException failure) {
    if (!(failure instanceof AwsServiceException response)) {
      return true;
    }
    return switch (response.statusCode()) {
      // S3 names what is missing. Any other 404 comes from a proxy without a route to it.
      case NOT_FOUND -> !code(response).startsWith("NoSuch");
      case TIMEOUT, TOO_MANY -> true;
      case NOT_IMPLEMENTED, FULL -> false;
      default -> response.statusCode() >= SERVER_ERROR || code(response).equals("RequestTimeout");
    };
  }

  /** Returns an exception that says what failed and what to do. */
  static StorageException of(String action, String bucket, SdkException failure) {
    String failed = "cannot " + action + ": ";
    if (!(failure instanceof AwsServiceException response)) {
      return new StorageException(
          failed + "no valid response from the S3 server (" + rootCause(failure)
              + "); check --s3-endpoint, --s3-region, --s3-cacert and the network",
          failure);
    }
    if (isMissing(response)) {
      return new StorageException.Missing(failed + "it does not exist", failure);
    }
    return new StorageException(failed + reason(bucket, response), failure);
  }

  private static String reason(String bucket, AwsServiceException response) {
    String code = code(response);
    String text = switch (code) {
      case "NoSuchBucket" ->
        "there is no bucket " + bucket + "; create it, or check the name and --s3-endpoint";
      case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken" ->
        "the server rejected the credentials; check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN, or the profile";
      case "PermanentRedirect",
          "AuthorizationHeaderMalformed",
          "IllegalLocationConstraintException" ->
        "bucket " + bucket + " is in another region; set --s3-region";
      case "RequestTimeTooSkewed" -> "the clock of this machine is wrong; correct it";
      default ->
        switch (response.statusCode()) {
          case MOVED -> "bucket " + bucket + " is in another region; set --s3-region";
          case FORBIDDEN ->
            "access denied; the credentials need the right to list bucket " + bucket
                + " and to read, write and delete its objects";
          case NOT_FOUND -> "the request was not served; check --s3-endpoint and its proxy";
          case TOO_MANY, BUSY ->
            "the server limits the rate of requests; try again later, with a lower --parallel or --rate";
          case FULL -> "the storage is full; free space";
          default -> "the server reported an error";
        };
    };
    return text + " (" + response.statusCode() + " " + code + serverText(response) + ")";
  }

  private static String serverText(AwsServiceException response) {
    String text =
        response.awsErrorDetails() == null ? null : response.awsErrorDetails().errorMessage();
    return text == null || text.isBlank() ? "" : ": " + text;
  }

  private static String code(AwsServiceException response) {
    String code =
        response.awsErrorDetails() == null ? null : response.awsErrorDetails().errorCode();
    return code == null ? "" : code;
  }

  private static String rootCause(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }
}

package io.quorate.placement.oracle;

import io.quorate.proto.RevisionRequest;
import java.util.List;

/**
 * Unanswered requests of one message.
 *
 * @param sink receives the responses
 * @param requests at least one, all within the limits
 */
record PendingRevisionRequest(OracleSink sink, List<RevisionRequest> requests) {}

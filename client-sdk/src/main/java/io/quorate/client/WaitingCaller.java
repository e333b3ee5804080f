package io.quorate.client;

import io.quorate.api.Internal;
import java.util.concurrent.Executor;

/**
 * The executor of a request whose dependents never block, because they only wake a waiting thread.
 * So an I/O thread completes the request itself, which saves a thread switch.
 *
 * @hidden
 */
@Internal
public interface WaitingCaller extends Executor {}

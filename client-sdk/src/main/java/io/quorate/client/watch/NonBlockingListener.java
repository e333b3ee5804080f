package io.quorate.client.watch;

import io.quorate.api.Internal;

/**
 * A listener that never blocks, and is therefore called on the client's I/O loop.
 *
 * @hidden
 */
@Internal
public interface NonBlockingListener extends WatchListener {}

/** Backups of the whole keyspace at one revision: file format, backup and restore. */
@NullMarked
package io.quorate.datamove.backup;

import org.jspecify.annotations.NullMarked;

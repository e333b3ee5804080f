/** Files of backups and archives, in a directory or in an S3 bucket. */
@NullMarked
package io.quorate.datamove.storage;

import org.jspecify.annotations.NullMarked;

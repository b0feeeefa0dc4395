/* Only a program that reads its stored records has this text in its file. eddy recognises such a program by it. */
#ifndef STORED_RECORDS_H
#define STORED_RECORDS_H

#define STORED_RECORDS_NO_JSON "a record is no JSON, though its checksum is right: %.*s"

#endif

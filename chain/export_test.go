package chain

// DecodeAnnouncement decodes b, which must contain exactly one announcement.
func DecodeAnnouncement(b []byte) (*Announcement, error) { return decode(b, ReadAnnouncement) }

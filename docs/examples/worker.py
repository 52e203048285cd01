import sys

import conclave


def send_mail(job):
    if b"@" not in job.value:
        raise conclave.Reject  # No retry can help, so the job becomes a dead letter.
    if job.value.endswith(b"@down.example"):
        raise ConnectionError("the mail server is down")  # Any other exception causes a retry.
    print("sent to", job.value.decode(), flush=True)  # Returning accepts the job.


conclave.Worker(sys.argv[1], "mail", ["mail"]).run(send_mail)
